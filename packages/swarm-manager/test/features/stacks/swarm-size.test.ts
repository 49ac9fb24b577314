import { expect, test, vi } from "vitest";
import { spec } from "../../explain/staged-swarm.ts";
import { service, stack, StagedStack } from "./staged-stack.ts";

vi.mock(import("../../../src/rules/limits.ts"), async (original) =>
  Object.assign({ ...(await original()) }, { SERVICES_MAX: 2, STACKS_MAX: 1 }),
);

test("a full swarm refuses new services and stacks, and still changes those that it has", async () => {
  const staged = await StagedStack.start();
  await staged.deploy(stack([service("a"), service("b")]));
  await expect(staged.swarm.api.createService({ spec: spec(1) })).rejects.toThrow(
    "a swarm has at most 2 services, and this one would have 3",
  );
  await expect(staged.plan(stack([service("a"), service("b"), service("c")]))).rejects.toThrow(
    "a swarm has at most 2 services",
  );
  await expect(staged.plan(stack([service("c")]), { name: "blog" })).rejects.toThrow(
    "a swarm has at most 1 stacks",
  );
  await staged.deploy(stack([service("a", "2"), service("b")]));
  const changed = staged.swarm.store.view().byName("service", "a");
  expect(changed?.spec.task.container.command).toEqual(["run", "2"]);
});
