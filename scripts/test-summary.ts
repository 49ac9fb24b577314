import type { Missing } from "./needs.ts";
import { type Failure, type FileTime, slowestOf } from "./test-report.ts";

/** Failures of one stage that the summary names. */
const FAILURES_SHOWN_MAX = 10;
/** Width of the column with the names of stages. */
const NAME_WIDTH = 18;

/** The result of a stage. */
export interface Outcome {
  readonly name: string;
  readonly passed: number;
  /** How many of the passed tests did not run, because the cache had their result. */
  readonly cached: number;
  readonly skipped: number;
  readonly failures: readonly Failure[];
  /** What the skipped tests need. */
  readonly missing: readonly Missing[];
  /** The sum for the tasks that ran. Several tasks run at the same time. */
  readonly seconds: number;
  readonly cpuSeconds: number;
  /** The slowest test files of each task that ran. */
  readonly slowestFiles: readonly FileTime[];
}

/**
 * The end of the output of `npm test`. It repeats the failures, because a CI system may show only
 * the end of a log.
 */
export function summarize(
  outcomes: readonly Outcome[],
  { isCi }: { readonly isCi: boolean },
): { text: string; failed: number } {
  const missing = new Map(outcomes.flatMap((one) => one.missing).map((one) => [one.name, one]));
  const passed = outcomes.reduce((sum, one) => sum + one.passed, 0);
  const cached = outcomes.reduce((sum, one) => sum + one.cached, 0);
  const failures = outcomes.flatMap((one) => one.failures).length;
  const failed = failures + (isCi ? missing.size : 0);
  const lines = [
    // First, so that this list does not push the failures out of the end of a log.
    ...describeSlowestFiles(outcomes),
    ...outcomes.flatMap(describeFailures),
    "",
    formatRow("stage", "result", ["passed", "cached", "skipped", "time", "CPU"]),
    ...outcomes.map((outcome) => describeStage(outcome, isCi)),
    ...describeMissing([...missing.values()], isCi),
    `${passed - cached + failures} tests ran, and ${cached} came from the cache.`,
    `${passed} passed, ${failed} failed`,
  ];
  return { text: lines.join("\n"), failed };
}

function describeSlowestFiles(outcomes: readonly Outcome[]): string[] {
  const times = outcomes.flatMap(({ name: stage, slowestFiles }) =>
    slowestFiles.map((time) => ({ ...time, stage })),
  );
  const lines = slowestOf(times).map(
    ({ seconds, stage, file }) =>
      `${seconds.toFixed(1).padStart(7)} s  ${stage.padEnd(NAME_WIDTH)}${file}`,
  );
  return lines.length > 0 ? ["", "The slowest test files that ran:", ...lines] : [];
}

function describeFailures({ name: stage, failures }: Outcome): string[] {
  const lines = failures
    .slice(0, FAILURES_SHOWN_MAX)
    .map(({ name, error }) => `\nFAILED ${stage}: ${name}\n${error.replaceAll(/^/gm, "  ")}`);
  const more = failures.length - FAILURES_SHOWN_MAX;
  return more > 0 ? [...lines, `\nFAILED ${stage}: ${more} more`] : lines;
}

function describeStage(outcome: Outcome, isCi: boolean): string {
  const { name, passed, cached, skipped, failures, missing, seconds, cpuSeconds } = outcome;
  const hasFailed = failures.length > 0 || (isCi && missing.length > 0);
  const verdict = hasFailed ? "FAILED" : passed === 0 ? "skipped" : "ok";
  const times = [seconds, cpuSeconds].map((time) => `${time.toFixed(0)} s`);
  return formatRow(name, verdict, [passed, cached, skipped, ...times].map(String));
}

function formatRow(name: string, verdict: string, figures: readonly string[]): string {
  return (
    name.padEnd(NAME_WIDTH) + verdict.padEnd(7) + figures.map((text) => text.padStart(9)).join("")
  );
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
