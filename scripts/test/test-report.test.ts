import { spawnSync } from "node:child_process";
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findTestReport } from "../test-report.ts";

const VITEST = join(import.meta.dirname, "../../node_modules/vitest/vitest.mjs");

const FILES = {
  "vitest.config.mjs": `
    import { createReporter } from ${JSON.stringify(join(import.meta.dirname, "../test-report.ts"))};
    const reporters = [createReporter(import.meta.dirname)];
    export default { test: { reporters, globals: true, tags: [{ name: "serf", skip: true }] } };`,
  "a.test.mjs": `
    const fail = (text) => { throw new Error(text); };
    test("adds", () => {});
    test("gossips", { tags: ["serf"] }, () => {});
    test("divides", () => fail("by zero\\nand more"));
    test("deploys", () => fail("deploy failed:\\none\\ntwo\\nthree\\nno such image\\n"));
    describe("a swarm", () => {
      beforeAll(() => fail("no engine"));
      test("starts", () => {});
    });`,
  "b.test.mjs": `throw new Error("no swarm");`,
};

test("names failed tests, hooks and files, each with its place and both ends of its error", () => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "waggle-report-")));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  expect(findTestReport("vitest ended early")).toBeUndefined();

  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);
  const { stdout } = spawnSync(process.execPath, [VITEST, "run"], { cwd, encoding: "utf8" });

  const { failures, slowestFiles, ...counts } = findTestReport(stdout)!;
  expect(counts).toEqual({ passed: 1, skipped: 2, needsOfSkipped: ["serf"] });
  // The second file fails before its tests begin.
  expect(slowestFiles).toEqual([
    { file: "a.test.mjs", seconds: expect.toSatisfy((seconds: number) => seconds > 0) as number },
    { file: "b.test.mjs", seconds: 0 },
  ]);
  expect(failures.map(({ name, error }) => `${name}: ${error}`).sort()).toEqual([
    "a.test.mjs:5 > divides: by zero\nand more",
    "a.test.mjs:6 > deploys: deploy failed:\n…\ntwo\nthree\nno such image",
    "a.test.mjs:8 > a swarm: no engine",
    "b.test.mjs:1: no swarm",
  ]);
});
