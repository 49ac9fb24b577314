import type { NetworkAddress, Task } from "@waggle/swarm-state";
import { beforeEach, expect, test } from "vitest";
import { writePlan } from "../../src/loop/plan-writer.ts";
import type { PlannedChange } from "../../src/planner/planner.ts";
import { create, openStore } from "../support/open-store.ts";
import { idOf, node, task } from "../support/samples.ts";

const address: NetworkAddress = { networkId: idOf("net"), address: "10.0.0.5" };

let store: ReturnType<typeof openStore>;

beforeEach(async () => {
  store = openStore();
  await create(store, node("n1", { addresses: [address] }), task("a", "n1"), task("b", "n1"));
});

const read = (id: string): Task => store.view().get("task", idOf(id))!;
const update = (id: string, change: Partial<Task>): PlannedChange => ({
  type: "update",
  group: id,
  object: { ...read(id), ...change },
});

test("a group with an address that was taken meanwhile is dropped, and no other", async () => {
  const conflict = update("a", { addresses: [address] });
  const dropped = await writePlan(store, [conflict, update("b", { desiredState: "shutdown" })]);
  expect(dropped).toEqual([conflict]);
  expect(read("a").addresses).toBeUndefined();
  expect(read("b").desiredState).toBe("shutdown");
});

test("a group is dropped whose condition no longer holds", async () => {
  const { object } = update("a", { desiredState: "shutdown" }) as { readonly object: Task };
  const seen: number[] = [];
  const condition = (holds: boolean): PlannedChange => ({
    type: "update",
    group: `${holds}`,
    object: holds ? object : { ...read("b"), desiredState: "shutdown" },
    condition: (view) => {
      seen.push(view.count("task"));
      return holds;
    },
  });
  const changes = [condition(true), condition(false)];
  expect(await writePlan(store, changes)).toEqual([changes[1]]);
  expect([read("a").desiredState, read("b").desiredState]).toEqual(["shutdown", "running"]);
  expect(seen).toEqual([2, 2]);
});

test("a group that the store refuses does not block the others, and its error is thrown", async () => {
  const invalid = update("a", { slot: -1 });
  const writing = writePlan(store, [invalid, update("b", { desiredState: "shutdown" })]);
  await expect(writing).rejects.toMatchObject({ code: "invalid-object" });
  expect(read("b").desiredState).toBe("shutdown");
});
