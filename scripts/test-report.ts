import { relative } from "node:path";
import { stripVTControlCharacters } from "node:util";
import type { Reporter, TestModule } from "vitest/node";

/** The result of a run of vitest. */
export interface TestReport {
  readonly passed: number;
  /** Failed tests, and files and groups that failed outside of their tests. */
  readonly failures: readonly Failure[];
  readonly skipped: number;
  /** The tags of the skipped tests. */
  readonly needsOfSkipped: readonly string[];
  readonly slowestFiles: readonly FileTime[];
}

/** The elapsed time of the tests and hooks of one file. */
export interface FileTime {
  readonly file: string;
  readonly seconds: number;
}

export interface Failure {
  readonly name: string;
  /** The first line of the error, and its last ones. */
  readonly error: string;
}

const ERROR_LINE_LENGTH_MAX = 300;
const ERROR_LAST_LINES = 3;
const SLOWEST_FILES_MAX = 20;

/** Begins the line of the report. */
const MARK = "test report: ";

/**
 * Prints the report as one line, with paths relative to `root`. turbo caches the log of a task, and
 * so its report too. vitest's own JSON leaves out the errors of hooks in a `describe`.
 */
export function createReporter(root: string): Reporter {
  return {
    onTestRunEnd(modules) {
      const tests = (state: "passed" | "skipped") =>
        modules.flatMap(({ children }) => [...children.allTests(state)]);
      const skipped = tests("skipped");
      const times = modules.map((module) => ({
        file: relative(root, module.moduleId),
        seconds: Math.round(module.diagnostic().duration) / 1000,
      }));
      const report: TestReport = {
        passed: tests("passed").length,
        failures: modules.flatMap((module) => failuresOf(module, root)),
        skipped: skipped.length,
        needsOfSkipped: [...new Set(skipped.flatMap(({ tags }) => tags))],
        slowestFiles: slowestOf(times),
      };
      console.log(`\n${MARK}${JSON.stringify(report)}`);
    },
  };
}

/** Returns undefined if the task ran no tests, or if vitest ended before it reported. */
export function findTestReport(log: string): TestReport | undefined {
  const line = log.split("\n").findLast((one) => one.startsWith(MARK));
  return line === undefined ? undefined : (JSON.parse(line.slice(MARK.length)) as TestReport);
}

/** Returns the 20 slowest files, the slowest first. */
export function slowestOf<Time extends FileTime>(times: readonly Time[]): Time[] {
  return times.toSorted((a, b) => b.seconds - a.seconds).slice(0, SLOWEST_FILES_MAX);
}

function failuresOf(module: TestModule, root: string): Failure[] {
  const { moduleId, children } = module;
  const parts = [module, ...children.allSuites(), ...children.allTests("failed")];
  return parts.flatMap((part) => {
    const [error] = part.type === "test" ? (part.result().errors ?? []) : part.errors();
    if (error === undefined) return [];
    const place = relative(root, moduleId) + lineIn(moduleId, error.stack ?? "");
    const name = part.type === "module" ? place : `${place} > ${part.fullName}`;
    return [{ name, error: excerptOf(error.message) }];
  });
}

/** Keeps both ends of a message, because a failed command prints its reason last. */
function excerptOf(message: string): string {
  const [first = "", ...rest] = stripVTControlCharacters(message).trim().split("\n");
  const gap = rest.length > ERROR_LAST_LINES ? ["…"] : [];
  const lines = [first, ...gap, ...rest.slice(-ERROR_LAST_LINES)];
  return lines.map((line) => line.slice(0, ERROR_LINE_LENGTH_MAX)).join("\n");
}

/**
 * The line of the test in the stack of its error, as `:12`. The test is the outermost caller in its
 * file.
 */
function lineIn(file: string, stack: string): string {
  const [, ...frames] = stack.split(file);
  return /^:\d+/.exec(frames.at(-1) ?? "")?.[0] ?? "";
}
