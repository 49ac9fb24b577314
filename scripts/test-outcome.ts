// Adds up the results of the tasks of a stage.
import { findMissing, isCi } from "./needs.ts";
import type { TaskResult } from "./run-tasks.ts";
import { type Failure, findTestReport } from "./test-report.ts";
import type { Outcome } from "./test-summary.ts";

/** Last lines of a failed task that the summary repeats if there is no failed test to name. */
const LAST_LINES = 40;
/** What timed-shell.sh prints. */
const CPU_LINE = /^CPU seconds: (?<user>[\d.,]+) \+ (?<system>[\d.,]+)/m;

export function outcomeOf(name: string, tasks: readonly TaskResult[]): Outcome {
  const reports = tasks.flatMap(({ log }) => findTestReport(log) ?? []);
  const executed = tasks.filter(({ isCached }) => !isCached);
  const cached = tasks.filter(({ isCached }) => isCached);
  return {
    name,
    passed: sum(tasks.map(countPassed)),
    cached: sum(cached.map(countPassed)),
    skipped: sum(reports.map(({ skipped }) => skipped)),
    failures: tasks.flatMap(failuresOf),
    missing: findMissing(reports.flatMap(({ needsOfSkipped }) => needsOfSkipped)),
    seconds: sum(executed.map(({ seconds }) => seconds)),
    cpuSeconds: sum(executed.map(cpuSecondsOf)),
    slowestFiles: executed.flatMap(({ log }) => findTestReport(log)?.slowestFiles ?? []),
  };
}

/** A task without tests, such as the build of a package, counts as one test. */
function countPassed({ log, hasPassed }: TaskResult): number {
  return findTestReport(log)?.passed ?? Number(hasPassed);
}

function failuresOf({ id, log, hasPassed }: TaskResult): readonly Failure[] {
  if (hasPassed) return [];
  const { failures = [], needsOfSkipped = [] } = findTestReport(log) ?? {};
  // The summary names each missing program once, for all stages.
  const lacksProgram = isCi && findMissing(needsOfSkipped).length > 0;
  if (failures.length > 0 || lacksProgram) return failures;
  return [{ name: id, error: log.trimEnd().split("\n").slice(-LAST_LINES).join("\n") }];
}

function cpuSecondsOf({ log }: TaskResult): number {
  const { user = "0", system = "0" } = CPU_LINE.exec(log)?.groups ?? {};
  // Some locales write a comma.
  return sum([user, system].map((text) => Number(text.replace(",", "."))));
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
