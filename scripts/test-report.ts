import { readFileSync } from "node:fs";
import { relative } from "node:path";
import { stripVTControlCharacters } from "node:util";

/** The result of a run of vitest. */
export interface TestReport {
  readonly passed: number;
  /** Failed tests, and files that failed outside of their tests. */
  readonly failures: readonly Failure[];
  /** The tags of each skipped test. */
  readonly skipped: readonly (readonly string[])[];
}

export interface Failure {
  readonly name: string;
  /** The first line of the error. */
  readonly error: string;
}

interface FileResult {
  readonly name: string;
  readonly status: string;
  readonly message: string;
  readonly assertionResults: readonly {
    readonly fullName: string;
    readonly status: string;
    readonly tags?: readonly string[];
    readonly failureMessages: readonly string[] | null;
  }[];
}

const ERROR_LENGTH_MAX = 300;

/** Reads the file of vitest's JSON reporter. Returns undefined if vitest ended before it wrote the file. */
export function readTestReport(file: string, root: string): TestReport | undefined {
  try {
    const { numPassedTests: passed, testResults } = JSON.parse(readFileSync(file, "utf8")) as {
      numPassedTests: number;
      testResults: FileResult[];
    };
    const failures = testResults.flatMap((result) => failuresOf(result, root));
    const skipped = testResults
      .flatMap(({ assertionResults }) => assertionResults)
      .filter(({ status }) => status === "skipped")
      .map(({ tags = [] }) => tags);
    return { passed, failures, skipped };
  } catch {
    return undefined;
  }
}

function failuresOf(file: FileResult, root: string): readonly Failure[] {
  const path = relative(root, file.name);
  const tests = file.assertionResults.filter(({ status }) => status === "failed");
  if (tests.length === 0 && file.status === "failed")
    return [{ name: path, error: firstLine(file.message) }];
  return tests.map(({ fullName, failureMessages }) => ({
    name: `${path}${lineIn(file.name, failureMessages?.[0] ?? "")} > ${fullName}`,
    error: firstLine(failureMessages?.[0] ?? ""),
  }));
}

/** The line of the test in the stack of its error, as `:12`. The test is the outermost caller in its file. */
function lineIn(file: string, stack: string): string {
  const [, ...frames] = stack.split(file);
  return /^:\d+/.exec(frames.at(-1) ?? "")?.[0] ?? "";
}

function firstLine(text: string): string {
  const [line = ""] = stripVTControlCharacters(text).trim().split("\n");
  // The report has only the stack of an error. That of a timeout starts with this placeholder.
  return line === "Error: STACK_TRACE_ERROR" ? "timed out" : line.slice(0, ERROR_LENGTH_MAX);
}
