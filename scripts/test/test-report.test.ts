import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readTestReport } from "../test-report.ts";

test("names failed tests and files, each with its place and the first line of its error", () => {
  const folder = mkdtempSync(join(tmpdir(), "waggle-report-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "unit.json");
  expect(readTestReport(file, "/repo")).toBeUndefined();

  const stack = "Error: late\n at see (/repo/a.test.ts:3:9)\n at /repo/a.test.ts:12:5";
  const assertionResults = [
    { fullName: "adds", status: "passed", failureMessages: [] },
    { fullName: "gossips", status: "skipped", failureMessages: [], tags: ["serf"] },
    { fullName: "divides", status: "failed", failureMessages: ["Error: by zero\n  at divide"] },
    { fullName: "waits", status: "failed", failureMessages: [stack] },
  ];
  const testResults = [
    { name: "/repo/a.test.ts", status: "failed", message: "", assertionResults },
    { name: "/repo/b.test.ts", status: "failed", message: "no swarm", assertionResults: [] },
    { name: "/repo/c.test.ts", status: "passed", message: "", assertionResults: [] },
  ];
  writeFileSync(file, JSON.stringify({ numPassedTests: 1, testResults }));
  expect(readTestReport(file, "/repo")).toEqual({
    passed: 1,
    skipped: [["serf"]],
    failures: [
      { name: "a.test.ts > divides", error: "Error: by zero" },
      { name: "a.test.ts:12 > waits", error: "Error: late" },
      { name: "b.test.ts", error: "no swarm" },
    ],
  });
});
