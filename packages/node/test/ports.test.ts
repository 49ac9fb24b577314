import type { LogLine as EngineLogLine, LogsPort } from "@waggle/engine-api";
import type { Member } from "@waggle/gossip-swim";
import type { StreamConnection } from "@waggle/gossip-swim/driver";
import type { PeerConnection, RaftNode, StateMachine } from "@waggle/raft";
import type { Agent, LogLine as AgentLogLine, SessionConnection } from "@waggle/swarm-agent";
import type {
  Clock as ManagerClock,
  DispatcherOptions,
  GossipState,
  KnownManager,
  ManagerChannels,
  NodeMonitorOptions,
  PlannerStore,
  RaftPort,
  SessionChannel,
} from "@waggle/swarm-manager";
import type { LogLine, ManagerPeer, Proposer, SwarmStore, Task } from "@waggle/swarm-state";
import type { Connection } from "@waggle/transport";
import { describe, expect, it } from "vitest";
import type { Clock } from "../src/base/clock.ts";
import type { GossipNetwork } from "../src/peer/gossip/gossip-network.ts";
import { TASK_BYTES_MIN } from "../src/manager/limits.ts";
import { createStoreStateMachine } from "../src/manager/raft/state-machine.ts";
import type { ClosableManagerChannels } from "../src/peer/rpc/manager-channels.ts";
import { systemClock } from "../src/system/clock.ts";
import {
  createLocalStore,
  createRecordingStore,
  nodeDraft,
  nodeId,
} from "./support/local-store.ts";
import { createMemoryPair } from "./support/memory-pair.ts";
import { task } from "./task-networks/relay/samples.ts";

/*
 * The packages do not import each other. Each declares the interfaces that it needs. The compiler
 * checks here that they still fit together.
 */
type Fits<Port, Given extends Port> = Given;

/**
 * Assigns the objects of one package to the interfaces of another. If they no longer fit, this does
 * not compile.
 */
export interface Fitting {
  readonly raftPeer: Fits<PeerConnection, Connection>;
  readonly gossipStream: Fits<StreamConnection, Connection>;
  readonly agentSession: Fits<SessionConnection, Connection>;
  readonly dispatcherSession: Fits<SessionChannel, Connection>;
  readonly logLine: Fits<EngineLogLine, AgentLogLine>;
  readonly streamedLine: Fits<LogLine, AgentLogLine>;
  readonly engineLine: Fits<EngineLogLine, LogLine>;
  readonly agentLogs: Fits<ReturnType<LogsPort["taskLogs"]>, ReturnType<Agent["taskLogs"]>>;
  readonly gossipState: Fits<GossipState, Member["state"]>;
  readonly gossip: Fits<NodeMonitorOptions["gossip"], GossipNetwork>;
  readonly plannerStore: Fits<PlannerStore, SwarmStore>;
  readonly dispatcherStore: Fits<DispatcherOptions["store"], SwarmStore>;
  readonly raft: Fits<RaftPort, RaftNode>;
  readonly managerChannels: Fits<ManagerChannels, ClosableManagerChannels>;
  readonly managerClock: Fits<ManagerClock, Clock>;
  readonly managerPeer: Fits<ManagerPeer, KnownManager>;
  readonly stateMachine: Fits<StateMachine, ReturnType<typeof createStoreStateMachine>>;
  readonly proposed: Fits<Awaited<ReturnType<Proposer["propose"]>>, Applied["index"]>;
}

type Applied = Awaited<ReturnType<RaftNode["propose"]>>;

describe("the interfaces of the packages", () => {
  it("accept a connection of the transport", async () => {
    const { near, far } = await createMemoryPair();
    const ends = [
      near satisfies PeerConnection,
      near satisfies StreamConnection,
      near satisfies SessionConnection,
      near satisfies SessionChannel,
    ];
    for (const end of ends) await end.send(Buffer.from("frame"));
    await near.close();
    let frames = 0;
    for await (const frame of far.frames) frames += frame.length > 0 ? 1 : 0;
    expect(frames).toBe(ends.length);
  });
});

describe("the swarm's store as Raft's state machine", () => {
  const filled = async () => {
    const store = createLocalStore();
    for (const raftId of [1, 2]) {
      await store.update((tx) => tx.create(nodeDraft(raftId, { raftId, address: "h:1" })));
    }
    return store;
  };

  it("applies the entries that a store proposed, and returns their indexes", async () => {
    const follower = createLocalStore();
    follower.stopLeading();
    const machine = createStoreStateMachine(follower, systemClock);
    const entries: { index: number; data: Uint8Array }[] = [];
    const leader = createRecordingStore(entries);
    await leader.update((tx) => tx.create(nodeDraft(1, { raftId: 1, address: "h:1" })));
    await leader.update((tx) => tx.delete("node", nodeId(1)));
    await leader.update((tx) => tx.create(nodeDraft(2, undefined)));
    expect(await machine.apply(entries)).toEqual(entries.map(({ index }) => index));
    expect([...follower.view().list("node")]).toEqual([...leader.view().list("node")]);
  });

  it("gives the event loop a turn when its time is used up, also between two calls", async () => {
    const entries: { index: number; data: Uint8Array }[] = [];
    const leader = createRecordingStore(entries);
    for (const id of [1, 2, 3]) await leader.update((tx) => tx.create(nodeDraft(id, undefined)));
    const follower = createLocalStore();
    follower.stopLeading();
    const happened: string[] = [];
    follower.subscribe(() => {
      happened.push("entry");
      setImmediate(() => happened.push("other work"));
    });
    const machine = createStoreStateMachine(follower, systemClock, () => Number.MIN_VALUE);
    await machine.apply(entries.slice(0, 2));
    await machine.apply(entries.slice(2));
    expect(happened).toEqual(["entry", "other work", "entry", "other work", "entry"]);
  });

  it("counts a new task as growth, which postpones the snapshot, and a deleted one as released", async () => {
    const store = createLocalStore();
    const machine = createStoreStateMachine(store, systemClock);
    const id = nodeId(1);
    await store.update((tx) =>
      tx.create<Task>(task([], { id, addresses: undefined, relayNetworkIds: undefined })),
    );
    await store.update((tx) => tx.update({ ...tx.get("task", id)!, desiredState: "remove" }));
    expect(machine.releasedBytes?.()).toBe(-TASK_BYTES_MIN);
    await store.update((tx) => tx.delete("task", id));
    expect(machine.releasedBytes?.()).toBe(0);
  });

  it("stops at a damaged entry", async () => {
    const store = createLocalStore();
    store.stopLeading();
    const machine = createStoreStateMachine(store, systemClock);
    await expect(machine.apply([{ index: 1, data: Buffer.from("garbage") }])).rejects.toThrow(
      expect.objectContaining({ code: "damaged" }) as Error,
    );
  });

  it("can be copied to another manager as a snapshot", async () => {
    const from = await filled();
    const to = createLocalStore();
    to.stopLeading();
    await createStoreStateMachine(to, systemClock).restore(
      7,
      createStoreStateMachine(from, systemClock).snapshot(),
    );
    expect([...to.view().list("node")]).toEqual([...from.view().list("node")]);
    expect(to.view().index).toBe(7);
  });
});
