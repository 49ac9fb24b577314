import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { stripVTControlCharacters } from "node:util";
import type { Reporter, TestModule } from "vitest/node";

/** The result of a run of vitest. */
export interface TestReport {
  readonly passed: number;
  /** Failed tests, and files and groups that failed outside of their tests. */
  readonly failures: readonly Failure[];
  /** The tags of each skipped test. */
  readonly skipped: readonly (readonly string[])[];
}

export interface Failure {
  readonly name: string;
  /** The first line of the error. */
  readonly error: string;
}

const ERROR_LENGTH_MAX = 300;

/**
 * Writes the report to vitest's `outputFile`, with paths relative to `root`. vitest's own JSON leaves out the errors
 * of hooks in a `describe`.
 */
export function createReporter(root: string): Reporter {
  let file: string;
  return {
    onInit({ config }) {
      file = resolve(config.root, config.outputFile as string);
    },
    onTestRunEnd(modules) {
      const tests = (state: "passed" | "skipped") =>
        modules.flatMap(({ children }) => [...children.allTests(state)]);
      const report: TestReport = {
        passed: tests("passed").length,
        failures: modules.flatMap((module) => failuresOf(module, root)),
        skipped: tests("skipped").map(({ tags }) => tags),
      };
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, JSON.stringify(report));
    },
  };
}

/** Returns undefined if vitest ended before it wrote the file. */
export function readTestReport(file: string): TestReport | undefined {
  try {
    return JSON.parse(readFileSync(file, "utf8")) as TestReport;
  } catch {
    return undefined;
  }
}

function failuresOf(module: TestModule, root: string): Failure[] {
  const { moduleId, children } = module;
  const parts = [module, ...children.allSuites(), ...children.allTests("failed")];
  return parts.flatMap((part) => {
    const [error] = part.type === "test" ? (part.result().errors ?? []) : part.errors();
    if (error === undefined) return [];
    const place = relative(root, moduleId) + lineIn(moduleId, error.stack ?? "");
    const name = part.type === "module" ? place : `${place} > ${part.fullName}`;
    const [line = ""] = stripVTControlCharacters(error.message).trim().split("\n");
    return [{ name, error: line.slice(0, ERROR_LENGTH_MAX) }];
  });
}

/** The line of the test in the stack of its error, as `:12`. The test is the outermost caller in its file. */
function lineIn(file: string, stack: string): string {
  const [, ...frames] = stack.split(file);
  return /^:\d+/.exec(frames.at(-1) ?? "")?.[0] ?? "";
}
