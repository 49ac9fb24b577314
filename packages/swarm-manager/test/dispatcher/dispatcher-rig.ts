import type { ManagerPeer, TaskState } from "@waggle/swarm-state";
import { onTestFinished, expect } from "vitest";
import {
  createDispatcher,
  createLeaderService,
  createNodeMonitor,
  type LeaderPort,
  type SessionClosed,
} from "../../src/index.ts";
import { createFakeGossip } from "../support/fake-gossip.ts";
import { createManualClock, settle } from "../support/manual-clock.ts";
import { createMemoryChannel, type MemoryChannel } from "../support/memory-channel.ts";
import { create, openStore } from "../support/open-store.ts";
import { createIds, description, idOf, managerNode, node, taskStatus } from "../support/samples.ts";

export const M1 = idOf("m1");
export const N1 = idOf("n1");

/** A dispatcher with a leader in the same process. */
export class DispatcherRig {
  readonly clock = createManualClock();
  readonly store = openStore(() => this.clock.now());
  readonly gossip = createFakeGossip();
  readonly closings: SessionClosed[] = [];
  managers: readonly ManagerPeer[] = [{ nodeId: M1, address: "10.0.0.9:1" }];
  barrier = (): Promise<void> => Promise.resolve();
  /** Put in front of the leader service; may fail or wait. */
  gate = (): Promise<void> => Promise.resolve();
  calls: string[] = [];
  /** It has a timer for each node without a session. */
  monitor!: ReturnType<typeof createNodeMonitor>;
  readonly dispatcher = createDispatcher({
    managerId: M1,
    store: this.store,
    barrier: () => this.barrier(),
    leader: this.#createLeader(),
    managers: () => this.managers,
    newId: createIds(),
    clock: this.clock,
    sessionsMax: 3,
  });

  /** It stops with the test. */
  static async start(): Promise<DispatcherRig> {
    const rig = new DispatcherRig();
    const unready = { state: "unknown", message: "", address: "" } as const;
    const first = { ...node("n1"), status: unready, description: undefined };
    await create(rig.store, first, node("n2"), managerNode("m1", 1));
    onTestFinished(async () => {
      await rig.dispatcher.stop();
      expect(rig.dispatcher.nodes()).toEqual([]);
    });
    return rig;
  }

  async connect(nodeId = N1): Promise<MemoryChannel> {
    const channel = createMemoryChannel();
    this.dispatcher.accept(channel.manager);
    channel.say({ type: "hello", nodeId, description: description() });
    await settle();
    return channel;
  }

  /** A session whose opening messages have been read. */
  async connected(nodeId = N1): Promise<MemoryChannel> {
    const channel = await this.connect(nodeId);
    expect(channel.take().map(({ type }) => type)).toEqual(["accepted", "assignments"]);
    return channel;
  }

  #createLeader(): LeaderPort {
    const { store, clock, gossip } = this;
    const monitor = createNodeMonitor({ store, clock, gossip });
    this.monitor = monitor;
    monitor.start();
    const service = createLeaderService({ store, sessions: monitor, now: () => clock.now() });
    const guard = async (call: string, run: () => Promise<void>): Promise<void> => {
      this.calls.push(call);
      await this.gate();
      await run();
    };
    return {
      reportStatuses: (batch) =>
        guard(`statuses ${batch.statuses.length}`, () => service.reportStatuses(batch)),
      sessionOpened: (session) => guard("opened", () => service.sessionOpened(session)),
      sessionClosed: (session) => {
        this.closings.push(session);
        return guard(`closed ${session.reason}`, () => service.sessionClosed(session));
      },
      announceSessions: (all) =>
        guard(`announced ${all.sessions.length}`, () => service.announceSessions(all)),
      reportLateSessions: (late) => service.reportLateSessions(late),
    };
  }
}

export const report = (
  channel: MemoryChannel,
  sequence: number,
  ...items: readonly [string, TaskState][]
) =>
  channel.say({
    type: "status",
    sequence,
    statuses: items.map(([id, state]) => ({ taskId: idOf(id), status: taskStatus(state) })),
  });
