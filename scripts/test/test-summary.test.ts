import { expect, test } from "vitest";
import { summarize } from "../test-summary.ts";

const docker = { name: "docker", remedy: "apt-get install docker.io" };
const serf = { name: "serf", remedy: "apt-get install serf" };
const outcomes = [
  { name: "unit", passed: 7, skipped: 2, failures: [], missing: [serf, docker], seconds: 1 },
  { name: "hosts", passed: 0, skipped: 3, failures: [], missing: [docker], seconds: 1 },
];

test("a missing program is named once, and a stage in which nothing ran is skipped", () => {
  const { text, failed } = summarize(outcomes, { isCi: false });
  expect(text.match(/.*apt-get.*/g)).toEqual([
    "  serf: apt-get install serf",
    "  docker: apt-get install docker.io",
  ]);
  expect(text).toMatch(/^unit +ok +7 passed +2 skipped.*\nhosts +skipped +0 passed/m);
  expect([text.split("\n").at(-1), failed]).toEqual(["7 passed, 0 failed", 0]);
});

test("with CI set, each missing program is a failure", () => {
  const { text, failed } = summarize(outcomes, { isCi: true });
  expect(text).toMatch(/^unit +FAILED.*\nhosts +FAILED/m);
  expect([text.split("\n").at(-1), failed]).toEqual(["7 passed, 2 failed", 2]);
});
