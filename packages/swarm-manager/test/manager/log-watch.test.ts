import { expect, onTestFinished, test } from "vitest";
import { createManager } from "../../src/index.ts";
import { createFakeGossip } from "../support/fake-gossip.ts";
import { createFakeRaft } from "../support/fake-raft.ts";
import { createManualClock, settle } from "../support/manual-clock.ts";
import { createMemoryChannel } from "../support/memory-channel.ts";
import { create, openStore } from "../support/open-store.ts";
import { createIds, description, idOf, managerNode, node } from "../support/samples.ts";

/** A follower in a group of three, with the session of one worker. */
async function setup() {
  const clock = createManualClock();
  const store = openStore();
  await create(store, node("n1"), ...[1, 2, 3].map((id) => managerNode(`m${id}`, id)));
  let barrier: Promise<unknown> = Promise.resolve();
  const raft = createFakeRaft({ read: () => barrier });
  raft.voters.push(2, 3);
  raft.leader = 2;
  const gossip = createFakeGossip();
  const manager = createManager({
    self: { nodeId: idOf("m1"), raftId: 1, address: "10.0.0.1:2377" },
    store,
    raft,
    gossip,
    channels: { call: () => Promise.resolve(null), probe: () => Promise.resolve() },
    newId: createIds(),
    newRaftId: () => 4,
    clock,
  });
  onTestFinished(() => manager.stop());
  const connect = async () => {
    const channel = createMemoryChannel();
    manager.acceptSession(channel.manager);
    channel.say({ type: "hello", nodeId: idOf("n1"), description: description() });
    await settle();
    return channel;
  };
  const agent = await connect();
  expect(agent.take()[0]).toMatchObject({ type: "accepted", index: store.view().index });
  /** Reads wait until the returned function is called. */
  const stall = (leader: number | undefined): (() => void) => {
    raft.leader = leader;
    let pass: (value?: unknown) => void = () => undefined;
    barrier = new Promise((resolve) => (pass = resolve));
    return pass;
  };
  return { manager, clock, raft, gossip, agent, connect, stall };
}

test("a manager that follows the log sends a heartbeat every 5 s", async () => {
  const { clock, agent } = await setup();
  await clock.advance(10_000);
  const heartbeat = { type: "status-acknowledged", sequence: 0, heartbeat: true };
  expect(agent.take()).toEqual([heartbeat, heartbeat]);
});

test("a manager whose log fails closes its sessions at once and refuses new ones", async () => {
  const { clock, raft, agent, connect } = await setup();
  raft.emit({ type: "failed", error: new Error("EROFS") });
  expect(agent.state).toBe("destroyed");
  await clock.advance(60_000);
  expect((await connect()).take()).toEqual([
    { type: "refused", fatal: false, reason: "the log of this manager has failed" },
  ]);
});

test.each([
  ["is cut off from the other managers", undefined],
  ["hears the leader but does not apply its entries", 2],
])("a manager that %s closes its sessions until it has caught up", async (_, leader) => {
  const { clock, agent, connect, stall } = await setup();
  const pass = stall(leader);
  await clock.advance(6_000);
  expect(agent.state).toBe("destroyed");
  expect((await connect()).take()).toMatchObject([{ type: "refused", fatal: false }]);
  pass();
  await settle();
  expect((await connect()).take()[0]?.type).toBe("accepted");
});

test("a manager that falls behind is not ready for more sessions, and keeps those it has", async () => {
  const { manager, clock, agent, stall } = await setup();
  const pass = stall(2);
  await clock.advance(1_500);
  expect(manager.isReadyForSessions()).toBe(true);
  await clock.advance(1_000);
  expect(manager.isReadyForSessions()).toBe(false);
  pass();
  await settle();
  expect([manager.isReadyForSessions(), agent.state]).toEqual([true, "open"]);
  stall(undefined);
  expect(manager.isReadyForSessions()).toBe(false);
});

test("elections close no session", async () => {
  const { clock, agent, stall } = await setup();
  for (let election = 0; election < 5; election++) {
    const pass = stall(undefined);
    await clock.advance(4_000);
    pass();
    await clock.advance(1_000);
  }
  expect(agent.state).toBe("open");
});

test("without a quorum in the swarm, sessions stay open and get no heartbeats", async () => {
  const { clock, gossip, agent, stall } = await setup();
  gossip.say(idOf("m2"), "dead");
  stall(undefined);
  await clock.advance(60_000);
  expect(agent.state).toBe("open");
  expect(agent.take()).toEqual([]);
});
