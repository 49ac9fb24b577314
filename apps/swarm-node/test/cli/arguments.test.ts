import { expect, it } from "vitest";
import { readCommandLine, readDurationMs, withValue } from "../../src/cli/arguments.ts";

it.each([
  ["5s", 5_000],
  ["1h30m", 5_400_000],
  ["0.5s", 500],
  ["250ms", 250],
  ["", undefined],
  ["5", undefined],
  ["-5s", undefined],
  ["5sec", undefined],
  ["1.2.3s", undefined],
])("reads the duration %j", (text, ms) => expect(readDurationMs(text)).toBe(ms));

it.each([
  ["A", "A=from the shell"],
  ["A=", "A="],
  ["A=1", "A=1"],
  ["UNSET", "UNSET"],
  ["toString", "toString"],
])("reads --env %s", (given, entry) => {
  expect(withValue(given, { A: "from the shell" })).toBe(entry);
});

it("drops only a -- before the program", () => {
  expect(readCommandLine(["--", "ls", "--", "-l"], "the task")).toEqual(["ls", "--", "-l"]);
  expect(readCommandLine(["ls", "-l"], "the task")).toEqual(["ls", "-l"]);
});
