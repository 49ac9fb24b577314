import { expect, test } from "vitest";
import { defaultTaskSpec } from "../src/index.ts";
import { processFeaturesOf } from "../src/internal.ts";
import { containerSpecSchema } from "../src/swarm/objects/task-spec.ts";

const settings = { hosts: ["192.0.2.7 db"], dns: { search: ["test"] }, groups: ["audio"] };

test("a process needs features of its node for some settings, and managers that know this", () => {
  const { container } = defaultTaskSpec({ image: "process", ...settings });
  expect(processFeaturesOf(container)).toEqual(["process-mounts", "process-privileges"]);
  expect(containerSpecSchema.newest!(container)).toEqual({ stateVersion: 5, path: "hosts" });
});

test("a container needs neither", () => {
  const { container } = defaultTaskSpec({ image: "nginx", ...settings });
  expect(processFeaturesOf(container)).toEqual([]);
  expect(containerSpecSchema.newest!(container)?.stateVersion).toBe(2);
});
