import { expect, it } from "vitest";
import { STOP_TASKS_MS } from "../../../src/limits.ts";
import { createTestCluster } from "../../../src/testing/index.ts";
import { Register, text } from "../../register.ts";

async function start(role: string) {
  const cluster = await createTestCluster({ seed: 1, stateMachine: () => new Register() });
  const leader = await cluster.elected();
  await cluster.advance(500);
  const member = role === "leader" ? leader : cluster.members.find((each) => each !== leader)!;
  const timeStop = async () => {
    const startMs = cluster.nowMs;
    await cluster.stop(member.id);
    return cluster.nowMs - startMs;
  };
  return { cluster, member, node: member.node, timeStop };
}

const hang = () => new Promise(() => undefined);

it.each(["leader", "follower"])("only the tasks of a stopping %s can write", async (role) => {
  const { cluster, node, timeStop } = await start(role);
  await using _ = cluster;
  const outcomes: unknown[] = [];
  node.beforeStop(() => outcomes.push("removed"))();
  node.beforeStop(() => Promise.reject(new Error("a broken task")));
  node.beforeStop(async ({ submit }) => {
    outcomes.push(await submit(text("last")));
    outcomes.push(await node.submit(text("late")).catch((error: unknown) => error));
  });
  expect(await timeStop()).toBeLessThan(100);
  expect(outcomes).toMatchObject([{ index: expect.any(Number) as number }, { code: "stopped" }]);
});

it("a task that hangs delays the stop only until its deadline", async () => {
  const { cluster, node, timeStop } = await start("follower");
  await using _ = cluster;
  node.beforeStop(hang);
  expect(await timeStop()).toBeCloseTo(STOP_TASKS_MS, -2);
});

it.each(["leader", "follower"])("a %s without a majority waits for no task", async (role) => {
  const { cluster, member, node, timeStop } = await start(role);
  await using _ = cluster;
  node.beforeStop(hang);
  for (const other of cluster.members) if (other !== member) other.crash("process");
  await cluster.advance(1_100);
  expect(await timeStop()).toBeLessThan(20);
});
