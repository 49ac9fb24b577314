import type { View } from "@waggle/swarm-state";
import { expect, onTestFinished, test, vi } from "vitest";
import { SERVICES_MAX, STACKS_MAX } from "../../../src/rules/limits.ts";
import { spec } from "../../explain/staged-swarm.ts";
import { service, stack, StagedStack } from "./staged-stack.ts";

/** Makes all views and transactions count as many services and stacks as a swarm can have. */
function pretendFull(view: View): void {
  const limits: Readonly<Record<string, number>> = { service: SERVICES_MAX, stack: STACKS_MAX };
  const count = vi.spyOn(Object.getPrototypeOf(view) as View, "count");
  count.mockImplementation((kind) => limits[kind] ?? [...view.list(kind)].length);
  onTestFinished(() => count.mockRestore());
}

test("a full swarm refuses new services and stacks, and still changes those that it has", async () => {
  const staged = await StagedStack.start();
  const { api, store } = staged.swarm;
  await staged.deploy(stack([service("a")]));
  pretendFull(store.view());
  await expect(api.createService({ spec: spec(1) })).rejects.toThrow("at most 20000 services");
  await expect(staged.submit(stack([service("a"), service("b"), service("c")]))).rejects.toThrow(
    "at most 20000 services, and this one would have 20002",
  );
  await expect(staged.submit(stack([service("b")]), { name: "blog" })).rejects.toThrow(
    "at most 5000 stacks",
  );
  await staged.deploy(stack([service("a", "2")]));
  const changed = store.view().byName("service", "a");
  expect(changed?.spec.task.container.command).toEqual(["run", "2"]);
});
