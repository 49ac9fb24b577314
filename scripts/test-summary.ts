import type { Missing } from "./needs.ts";
import type { Failure } from "./test-report.ts";

/** Failures of one stage that the summary names. */
const FAILURES_SHOWN_MAX = 10;

/** The result of a stage. */
export interface Outcome {
  readonly name: string;
  readonly passed: number;
  readonly skipped: number;
  readonly failures: readonly Failure[];
  /** What the skipped tests need. */
  readonly missing: readonly Missing[];
  readonly seconds: number;
}

/** The end of the output of `npm test`. It repeats the failures, because a CI system may show only the end of a log. */
export function summarize(
  outcomes: readonly Outcome[],
  { isCi }: { readonly isCi: boolean },
): { text: string; failed: number } {
  const missing = new Map(outcomes.flatMap((one) => one.missing).map((one) => [one.name, one]));
  const passed = outcomes.reduce((sum, one) => sum + one.passed, 0);
  const failed = outcomes.flatMap((one) => one.failures).length + (isCi ? missing.size : 0);
  const lines = [
    ...outcomes.flatMap(describeFailures),
    "",
    ...outcomes.map((outcome) => describeStage(outcome, isCi)),
    ...describeMissing([...missing.values()], isCi),
    `${passed} passed, ${failed} failed`,
  ];
  return { text: lines.join("\n"), failed };
}

function describeFailures({ name: stage, failures }: Outcome): string[] {
  const lines = failures
    .slice(0, FAILURES_SHOWN_MAX)
    .map(({ name, error }) => `\nFAILED ${stage}: ${name}\n${error.replaceAll(/^/gm, "  ")}`);
  const more = failures.length - FAILURES_SHOWN_MAX;
  return more > 0 ? [...lines, `\nFAILED ${stage}: ${more} more`] : lines;
}

function describeStage(outcome: Outcome, isCi: boolean): string {
  const { name, passed, skipped, failures, missing, seconds } = outcome;
  const hasFailed = failures.length > 0 || (isCi && missing.length > 0);
  const verdict = hasFailed ? "FAILED" : passed === 0 ? "skipped" : "ok";
  const counts = `${String(passed).padStart(5)} passed ${String(skipped).padStart(4)} skipped`;
  return `${name.padEnd(14)} ${verdict.padEnd(7)} ${counts} ${seconds.toFixed(1).padStart(7)} s`;
}

/** One line for each remedy. */
function describeMissing(missing: readonly Missing[], isCi: boolean): string[] {
  if (missing.length === 0) return [];
  const lines = [...new Set(missing.map(({ remedy }) => remedy))].map((remedy) => {
    const names = missing.filter((one) => one.remedy === remedy).map(({ name }) => name);
    return `  ${names.join(", ")}: ${remedy}`;
  });
  const title = isCi ? "FAILED, because CI is set and these are missing:" : "Skipped tests need:";
  return ["", title, ...lines, ""];
}
