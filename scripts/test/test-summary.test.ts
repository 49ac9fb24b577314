import { expect, test } from "vitest";
import { summarize } from "../test-summary.ts";

const docker = { name: "docker", remedy: "apt-get install docker.io" };
const serf = { name: "serf", remedy: "apt-get install serf" };
const stage = { cached: 0, failures: [], seconds: 60, cpuSeconds: 45, slowestFiles: [] };
const outcomes = [
  { ...stage, name: "unit", passed: 7, cached: 4, skipped: 2, missing: [serf, docker] },
  { ...stage, name: "hosts", passed: 0, skipped: 3, missing: [docker] },
];

test("a missing program is named once, and a stage in which nothing ran is skipped", () => {
  const { text, failed } = summarize(outcomes, { isCi: false });
  expect(text.match(/.*apt-get.*/g)).toEqual([
    "  serf: apt-get install serf",
    "  docker: apt-get install docker.io",
  ]);
  expect(text).toMatch(/^unit +ok +7 +4 +2 +60 s +45 s\nhosts +skipped +0 +0 +3 /m);
  expect([text.split("\n").at(-1), failed]).toEqual(["7 passed, 0 failed", 0]);
});

test("with CI set, each missing program is a failure", () => {
  const { text, failed } = summarize(outcomes, { isCi: true });
  expect(text).toMatch(/^unit +FAILED.*\nhosts +FAILED/m);
  expect([text.split("\n").at(-1), failed]).toEqual(["7 passed, 2 failed", 2]);
});

test("says how many tests ran, and how many came from the cache", () => {
  const { text } = summarize(outcomes, { isCi: false });
  expect(text.split("\n").at(-2)).toBe("3 tests ran, and 4 came from the cache.");
});

test("lists the 20 slowest files of all stages, before the failures", () => {
  const filesOf = (name: string, first: number) =>
    Array.from({ length: 15 }, (_, index) => ({
      file: `${name}-${index}.test.ts`,
      seconds: first + 2 * index,
    }));
  const failures = [{ name: "divides", error: "by zero" }];
  const { text } = summarize(
    [
      { ...outcomes[0]!, slowestFiles: filesOf("a", 0), failures },
      { ...outcomes[1]!, slowestFiles: filesOf("b", 1.5) },
    ],
    { isCi: false },
  );
  const listed = text.match(/.*\.test\.ts$/gm)!;
  expect(listed).toHaveLength(20);
  expect([listed[0], listed[1], listed.at(-1)]).toEqual([
    "   29.5 s  hosts             b-14.test.ts",
    "   28.0 s  unit              a-14.test.ts",
    "   10.0 s  unit              a-5.test.ts",
  ]);
  expect(text).toContain("a-5.test.ts\n\nFAILED unit: divides");
});

test("has no list of files if no test ran", () => {
  expect(summarize(outcomes, { isCi: false }).text).not.toContain("slowest");
});
