import { expect, test } from "vitest";
import { readGenericResources } from "../../src/cli/run-options.ts";

test("reads numbers of units and names of units, also several in one option", () => {
  expect(readGenericResources(["GPU=UUID1", "SSD=3", "GPU=UUID2,FPGA=x"])).toEqual([
    { kind: "GPU", count: 2, names: ["UUID1", "UUID2"] },
    { kind: "SSD", count: 3 },
    { kind: "FPGA", count: 1, names: ["x"] },
  ]);
  expect(readGenericResources([])).toEqual([]);
});

test.each([
  ["GPU", /write KIND=NUMBER/],
  ["=1", /write KIND=NUMBER/],
  ["GPU=a b", /write KIND=NUMBER/],
  ["GPU=1,GPU=UUID1", /several values, and one of them is a number/],
  ["GPU=UUID1,GPU=2", /several values, and one of them is a number/],
  ["GPU=1,GPU=2", /several values, and one of them is a number/],
  ["GPU=UUID1,GPU=UUID1", /GPU=UUID1 is there twice/],
])("refuses %s", (option, message) => {
  expect(() => readGenericResources([option])).toThrow(message);
});
