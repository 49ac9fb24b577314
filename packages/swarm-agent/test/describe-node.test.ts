import { NODE_CONDITIONS_MAX } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { describeNode } from "../src/describe-node.ts";
import type { Executor, ExecutorDescription } from "../src/index.ts";
import { description } from "./support/managers.ts";

const engine: Executor = {
  name: "docker",
  supports: () => false,
  controller: () => Promise.reject(new Error("not asked for")),
  describe: () => ({
    genericResources: [
      { kind: "GPU", count: 9 },
      { kind: "SSD", count: 3 },
    ],
  }),
};

test("the generic resources of the node have priority over those of its Engine", () => {
  const own = { kind: "GPU", count: 1, names: ["UUID1"] };
  const resources = { ...description.resources, generic: [own] };
  const described = describeNode({ ...description, resources }, [engine]);
  expect(described.resources.generic).toEqual([own, { kind: "SSD", count: 3 }]);
  expect(describeNode(description, []).resources).toEqual(description.resources);
});

test("a description is valid with any conditions, and keeps those of the whole node", () => {
  const down = { kind: "engine", message: "down" } as const;
  const conditions = Array.from({ length: 500 }, (_, port) => ({
    kind: "port" as const,
    subject: `${port}/tcp`,
    message: "x".repeat(5_000),
  }));
  const described = describeNode({ ...description, conditions }, [
    { ...engine, describe: () => undefined, conditions: () => [down] },
  ]);
  expect(described.conditions?.[1]?.message).toHaveLength(1_024);
  expect(described.conditions).toHaveLength(NODE_CONDITIONS_MAX);
  expect(described.conditions?.[0]).toEqual(down);
});

test("the labels and the platform of an Engine stay while it is away, so that constraints do not stop its tasks", () => {
  const labels = new Map<string, ExecutorDescription>();
  const features = ["engine-platform:linux/aarch64"];
  const own = { labels: { disk: "ssd" }, features: ["other", ...features] };
  describeNode(description, [{ ...engine, describe: () => own }], labels);
  const described = describeNode(description, [{ ...engine, describe: () => undefined }], labels);
  expect(described.engine).toMatchObject({ labels: { disk: "ssd" }, features, executors: [] });
});
