import { expect, test } from "vitest";
import { readGenericResources } from "../../../src/docker/engine/info.ts";

test("an Engine's generic resources are read by kind; anything else is left out", () => {
  const info = {
    GenericResources: [
      { NamedResourceSpec: { Kind: "GPU", Value: "UUID1" } },
      { DiscreteResourceSpec: { Kind: "SSD", Value: 3 } },
      { NamedResourceSpec: { Kind: "GPU", Value: "UUID2" } },
      { OtherSpec: { Kind: "FPGA" } },
      null,
    ],
  };
  expect(readGenericResources(info)).toEqual([
    { kind: "GPU", count: 2, names: ["UUID1", "UUID2"] },
    { kind: "SSD", count: 3 },
  ]);
  expect(readGenericResources({ GenericResources: null })).toBeUndefined();
  expect(readGenericResources({})).toBeUndefined();
});
