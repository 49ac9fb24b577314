import { expect, test } from "vitest";
import { defaultTaskSpec } from "../src/index.ts";
import { processFeaturesOf } from "../src/internal.ts";

const settings = { hosts: ["192.0.2.7 db"], dns: { search: ["test"] }, groups: ["audio"] };

test("a process needs features of its node for some settings", () => {
  const { container } = defaultTaskSpec({ image: "process", ...settings });
  expect(processFeaturesOf(container)).toEqual(["process-mounts", "process-privileges"]);
});

test("a container needs none", () => {
  const { container } = defaultTaskSpec({ image: "nginx", ...settings });
  expect(processFeaturesOf(container)).toEqual([]);
});
