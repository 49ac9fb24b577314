import type { TaskState } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { batchMsOf } from "../../src/dispatcher/urgency.ts";
import { settle } from "../support/manual-clock.ts";
import { addresses, network, networkTask } from "../support/network-samples.ts";
import { change, create } from "../support/open-store.ts";
import { idOf, taskStatus } from "../support/samples.ts";
import { DispatcherRig } from "./dispatcher-rig.ts";

/** A session of `n1`. On `n2`, the task `new` is starting beside so many running ones. */
async function watch(running: number) {
  const rig = await DispatcherRig.start();
  const task = (name: string, last: number, state: TaskState) =>
    networkTask(name, "n2", { last, networks: ["front"], state });
  const tasks = Array.from({ length: running }, (_, at) => task(`t${at}x`, 10 + at, "running"));
  await create(rig.store, network("front"), task("new", 9, "starting"), ...tasks);
  await change(rig.store, ["node", idOf("n1")], (node) => ({
    ...node,
    addresses: addresses(1, "front"),
  }));
  const channel = await rig.connect();
  await rig.clock.advance(1_000);
  channel.take();
  const setState = async (name: string, state: TaskState): Promise<void> => {
    await change(rig.store, ["task", idOf(name)], (each) => ({
      ...each,
      status: taskStatus(state),
    }));
    await settle();
  };
  return { clock: rig.clock, take: () => channel.take(), setState };
}

const NEW_IS_READY = { dependencies: [{ id: idOf("new"), ready: true }] };

test("a service with few ready tasks gets another one immediately", async () => {
  const { take, setState } = await watch(4);
  await setState("new", "running");
  expect(take()).toMatchObject([NEW_IS_READY]);
});

test("a service with many ready tasks gets another one within a second", async () => {
  const { clock, take, setState } = await watch(5);
  await setState("new", "running");
  await clock.advance(999);
  expect(take()).toEqual([]);
  await clock.advance(1);
  expect(take()).toMatchObject([NEW_IS_READY]);
});

test("the end of a task is sent immediately, with what was waiting", async () => {
  const { clock, take, setState } = await watch(5);
  await setState("new", "running");
  await setState("t0x", "failed");
  expect(take()).toMatchObject([
    { ...NEW_IS_READY, removedDependencies: [`member/${idOf("t0x")}`] },
  ]);
  await clock.advance(1_000);
  expect(take()).toEqual([]);
});

test("the messages of a manager have a bounded rate, and a stop arrives early in the drain", () => {
  for (const sessions of [10, 100, 600]) {
    expect((1_000 * sessions) / batchMsOf("shared", sessions)).toBeLessThan(700);
    expect((1_000 * sessions) / batchMsOf("stop", sessions)).toBeLessThan(1_400);
  }
  expect([25, 20_000].map((sessions) => batchMsOf("stop", sessions))).toEqual([20, 500]);
  expect(batchMsOf("now", 20_000)).toBe(20);
});
