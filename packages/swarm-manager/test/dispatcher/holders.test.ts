import type { NodeDescription } from "@waggle/swarm-state";
import { IDENTITY_IN_USE } from "@waggle/swarm-state/internal";
import { expect, onTestFinished, test } from "vitest";
import { createDispatcher, createLeaderService, createNodeMonitor } from "../../src/index.ts";
import { createFakeGossip } from "../support/fake-gossip.ts";
import { createManualClock, settle } from "../support/manual-clock.ts";
import { createMemoryChannel, type MemoryChannel } from "../support/memory-channel.ts";
import { create, openStore } from "../support/open-store.ts";
import { createIds, description, idOf, managerNode, node } from "../support/samples.ts";

const N1 = idOf("n1");
const ORIGINAL = { ...description(), runId: "original", address: "10.0.0.3:2377" };
const COPY = { ...description(), runId: "copy", address: "10.0.0.6:2377" };

/** Two managers on one state. `running` has the ids of the runs that answer when they are asked. */
async function setup() {
  const clock = createManualClock();
  const store = openStore(() => clock.now());
  await create(store, node("n1"), managerNode("m1", 1), managerNode("m2", 2));
  const monitor = createNodeMonitor({ store, clock, gossip: createFakeGossip() });
  monitor.start();
  const leader = createLeaderService({ store, sessions: monitor, now: () => clock.now() });
  const running = new Set<string | undefined>();
  const asked: unknown[] = [];
  const newId = createIds();
  const dispatchers = ["m1", "m2"].map((name) =>
    createDispatcher({
      ...{ managerId: idOf(name), store, leader, newId, clock },
      barrier: () => Promise.resolve(),
      managers: () => [],
      hasOtherHolder: (stored) => {
        asked.push(stored.description?.runId);
        return Promise.resolve(running.has(stored.description?.runId));
      },
    }),
  );
  for (const dispatcher of dispatchers) onTestFinished(() => dispatcher.stop());
  const hello = (manager: number, described: NodeDescription): MemoryChannel => {
    const channel = createMemoryChannel();
    dispatchers[manager]!.accept(channel.manager);
    channel.say({ type: "hello", nodeId: N1, description: described });
    return channel;
  };
  const connect = async (manager: number, described: NodeDescription) => {
    const channel = hello(manager, described);
    await settle();
    return channel;
  };
  return { running, asked, hello, connect, stored: () => store.view().get("node", N1)! };
}

test.each([
  ["the same manager", 0, COPY],
  ["another manager", 1, COPY],
  ["another manager, with the original's address", 1, { ...COPY, address: ORIGINAL.address }],
])("a copy of a running node is refused at %s, and changes nothing", async (_, manager, copy) => {
  const { running, connect, stored } = await setup();
  running.add("original");
  const original = await connect(0, ORIGINAL);
  const before = stored();
  expect((await connect(manager, copy)).take()).toEqual([
    { type: "refused", fatal: true, reason: IDENTITY_IN_USE + ORIGINAL.address },
  ]);
  expect(original.state).toBe("open");
  expect(stored()).toBe(before);
});

test("a node that has moved is accepted at once, although its earlier session is still open", async () => {
  const { connect, stored } = await setup();
  const earlier = await connect(0, ORIGINAL);
  expect((await connect(1, COPY)).state).toBe("open");
  expect(stored().status.address).toBe(COPY.address);
  expect(earlier.state).toBe("destroyed");
});

test("a process that only changes its manager is not checked", async () => {
  const { asked, connect } = await setup();
  await connect(0, ORIGINAL);
  asked.length = 0;
  expect((await connect(1, ORIGINAL)).state).toBe("open");
  expect(asked).toEqual([]);
});

test.each([0, 1])("of two that connect at the same time, one stays (manager %i)", async (other) => {
  const { running, hello, connect, stored } = await setup();
  running.add("original").add("copy");
  const agents = [ORIGINAL, COPY].map((described, at) => {
    const manager = at * other;
    return { described, manager, channel: hello(manager, described) };
  });
  await settle();
  for (const agent of agents) {
    if (agent.channel.state !== "open") {
      agent.channel = await connect(agent.manager, agent.described);
    }
  }
  const open = agents.filter(({ channel }) => channel.state === "open");
  expect(open.map(({ described }) => described.address)).toEqual([stored().status.address]);
});
