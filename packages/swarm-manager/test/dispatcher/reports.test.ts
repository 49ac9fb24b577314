import { defaultClusterSpec } from "@waggle/swarm-state";
import type { Cluster, TaskState } from "@waggle/swarm-state";
import { beforeEach, describe, expect, test } from "vitest";
import { ControlError } from "../../src/index.ts";
import { settle } from "../support/manual-clock.ts";
import { change, create } from "../support/open-store.ts";
import { description, idOf, task } from "../support/samples.ts";
import { DispatcherRig, M1, N1, report } from "./dispatcher-rig.ts";

let rig: DispatcherRig;

beforeEach(async () => {
  rig = await DispatcherRig.start();
});

const stateOf = (taskId: string): TaskState =>
  rig.store.view().get("task", idOf(taskId))!.status.state;

describe("statuses", () => {
  beforeEach(() => create(rig.store, task("a", "n1"), task("b", "n1"), task("x", "n2")));

  test("of all sessions go in one batch, and are acknowledged when they are in the state", async () => {
    const one = await rig.connected();
    const two = await rig.connected(idOf("n2"));
    rig.calls = [];
    report(one, 1, ["a", "accepted"]);
    report(one, 2, ["a", "running"], ["b", "failed"]);
    report(two, 1, ["x", "starting"]);
    await settle();
    expect([one.take(), two.take(), rig.calls]).toEqual([[], [], []]);
    await rig.clock.advance(0);
    expect(rig.calls).toEqual(["statuses 4"]);
    expect(["a", "b", "x"].map(stateOf)).toEqual(["running", "failed", "starting"]);
    expect(one.take().at(-1)).toEqual({ type: "status-acknowledged", sequence: 2 });
    expect(two.take()).toEqual([{ type: "status-acknowledged", sequence: 1 }]);
    expect(rig.store.view().get("task", idOf("a"))!.status.appliedAtMs).toBe(rig.clock.now());
  });

  test("go at once after a quiet time, then at most every 20 ms", async () => {
    const channel = await rig.connected();
    rig.calls = [];
    report(channel, 1, ["a", "accepted"]);
    await rig.clock.advance(0);
    report(channel, 2, ["a", "running"]);
    await rig.clock.advance(10);
    report(channel, 3, ["b", "failed"]);
    await rig.clock.advance(9);
    expect(rig.calls).toEqual(["statuses 1"]);
    await rig.clock.advance(1);
    expect(rig.calls).toEqual(["statuses 1", "statuses 2"]);
  });

  test("of foreign or unknown tasks are not written, but acknowledged", async () => {
    const channel = await rig.connected();
    report(channel, 1, ["x", "failed"], ["unknown", "failed"]);
    await rig.clock.advance(20);
    expect(stateOf("x")).toBe("assigned");
    expect(channel.take()).toEqual([{ type: "status-acknowledged", sequence: 1 }]);
  });

  test("wait while there is no leader, and are acknowledged afterwards", async () => {
    const channel = await rig.connected();
    rig.gate = () => Promise.reject(new ControlError("no-leader", "x"));
    report(channel, 1, ["a", "running"]);
    await rig.clock.advance(3_000);
    report(channel, 2, ["b", "running"]);
    await rig.clock.advance(20);
    expect(channel.take()).toEqual([]);
    rig.gate = () => Promise.resolve();
    await rig.clock.advance(2_000);
    expect(channel.take().at(-1)).toEqual({ type: "status-acknowledged", sequence: 2 });
    expect(["a", "b"].map(stateOf)).toEqual(["running", "running"]);
  });

  test("that waited for a leader are dropped with their session, unless it said goodbye", async () => {
    const [lost, left] = [await rig.connected(), await rig.connected(idOf("n2"))];
    rig.gate = () => Promise.reject(new ControlError("no-leader", "x"));
    report(lost, 1, ["a", "failed"]);
    report(left, 1, ["x", "shutdown"]);
    left.say({ type: "bye" });
    await rig.clock.advance(3_000);
    lost.cut();
    await settle();
    rig.gate = () => Promise.resolve();
    await rig.clock.advance(5_000);
    expect(["a", "x"].map(stateOf)).toEqual(["assigned", "shutdown"]);
  });

  test("go in bounded batches, a full one at once", async () => {
    const channel = await rig.connected();
    rig.calls = [];
    const many = Array.from({ length: 2_500 }, (): [string, TaskState] => ["a", "running"]);
    report(channel, 1, ...many);
    await settle();
    expect(rig.calls).toEqual(["statuses 1000", "statuses 1000", "statuses 500"]);
    expect(channel.take()).toEqual([{ type: "status-acknowledged", sequence: 1 }]);
  });

  describe("after a large batch", () => {
    let sequences = 0;
    /** Another agent sends many reports. */
    const crowd = (channel: Parameters<typeof report>[0]): void => {
      for (let count = 0; count < 100; count++) report(channel, ++sequences, ["x", "starting"]);
    };
    const acknowledged = (sequence: number) => ({ type: "status-acknowledged", sequence });
    const afterLargeBatch = async () => {
      const channel = await rig.connected();
      const other = await rig.connected(idOf("n2"));
      report(channel, 1, ["a", "starting"]);
      crowd(other);
      await settle();
      await rig.clock.advance(0);
      return { channel, other };
    };

    test("wait for 250 ms", async () => {
      report((await afterLargeBatch()).channel, 2, ["a", "running"]);
      await rig.clock.advance(249);
      expect(stateOf("a")).toBe("starting");
      await rig.clock.advance(1);
      expect(stateOf("a")).toBe("running");
    });

    test("wait for only 20 ms with the end of a task, which is acknowledged at once", async () => {
      const { channel, other } = await afterLargeBatch();
      crowd(other);
      report(channel, 2, ["b", "failed"]);
      await rig.clock.advance(20);
      expect(stateOf("b")).toBe("failed");
      expect(channel.take()).toEqual([acknowledged(2)]);
    });

    test("are acknowledged with the next heartbeat", async () => {
      const { channel } = await afterLargeBatch();
      expect(channel.take()).toEqual([]);
      rig.dispatcher.heartbeat();
      await rig.clock.advance(5_000);
      expect(channel.take()).toEqual([{ ...acknowledged(1), heartbeat: true }]);
    });

    test("are acknowledged after 5 s without a heartbeat", async () => {
      const { channel } = await afterLargeBatch();
      await rig.clock.advance(5_000);
      expect(channel.take()).toEqual([acknowledged(1)]);
    });

    test("are acknowledged before the agent has to wait for that", async () => {
      const { channel, other } = await afterLargeBatch();
      for (const sequence of [2, 3]) {
        expect(channel.take()).toEqual([]);
        crowd(other);
        report(channel, sequence, ["a", "running"]);
        await rig.clock.advance(250);
      }
      expect(channel.take()).toEqual([acknowledged(3)]);
    });
  });

  test("that the leader refuses permanently do not block the others", async () => {
    const channel = await rig.connected();
    rig.gate = () => Promise.reject(new ControlError("invalid-argument", "x"));
    report(channel, 1, ["a", "running"]);
    await rig.clock.advance(20);
    rig.gate = () => Promise.resolve();
    report(channel, 2, ["b", "running"]);
    await rig.clock.advance(20);
    expect(stateOf("b")).toBe("running");
  });
});

describe("a leader", () => {
  test("that is unreachable gets an open session later, and never a closed one", async () => {
    rig.gate = () => Promise.reject(new ControlError("no-leader", "x"));
    const short = await rig.connected(idOf("n2"));
    await rig.connected();
    short.cut();
    await rig.clock.advance(500);
    rig.gate = () => Promise.resolve();
    rig.calls = [];
    await rig.clock.advance(2_000);
    expect(rig.calls.sort()).toEqual(["closed lost", "opened"]);
    expect(rig.store.view().get("node", N1)!.status.state).toBe("ready");
    await rig.clock.advance(60_000);
    rig.monitor.stop();
    expect(rig.clock.timers).toBe(0);
  });

  test("that is new gets all sessions, until it confirms them", async () => {
    await rig.connected();
    await rig.connected(idOf("n2"));
    await change(rig.store, ["node", N1], (n) => ({
      ...n,
      status: { ...n.status, state: "unknown" },
    }));
    let failures = 2;
    rig.gate = () => (failures-- > 0 ? Promise.reject(new Error("lost")) : Promise.resolve());
    rig.calls = [];
    const announced = rig.dispatcher.announce();
    await rig.clock.advance(1_000);
    await announced;
    expect(rig.calls).toEqual(["announced 2", "announced 2", "announced 2"]);
    expect(rig.store.view().get("node", N1)!.status.state).toBe("ready");
  });

  test("that missed the end of a session for long gets the remaining sessions", async () => {
    const channels = [await rig.connected(), await rig.connected(idOf("n2"))];
    rig.gate = () => Promise.reject(new ControlError("unavailable", "x"));
    for (const channel of channels) channel.cut();
    await rig.clock.advance(60_000);
    rig.gate = () => Promise.resolve();
    rig.calls = [];
    await rig.clock.advance(1_000);
    expect(rig.calls).toEqual(["announced 0"]);
    expect(rig.clock.timers).toBe(2);
    await rig.clock.advance(15_000);
    expect(rig.store.view().get("node", N1)!.status).toMatchObject({
      state: "down",
      message: "heartbeat failure: no session, although alive in gossip",
    });
  });

  test("that considered this manager dead gets its sessions again, and their nodes stay ready", async () => {
    await rig.connected();
    await rig.connected(M1);
    await rig.clock.advance(1_000);
    rig.gossip.say(M1, "dead");
    await settle();
    expect(rig.calls.slice(2)).toEqual(["announced 1", "closed lost"]);
    await rig.clock.advance(60_000);
    expect(rig.store.view().get("node", N1)!.status.state).toBe("ready");
    expect(rig.store.view().get("node", M1)!.status.state).toBe("down");
  });

  test("gets the descriptions again once all managers understand a newer state version", async () => {
    const cluster = idOf("cluster");
    await rig.store.update((tx) =>
      tx.create<Cluster>({
        kind: "cluster",
        id: cluster,
        spec: defaultClusterSpec(),
        joinSecrets: { worker: "w", manager: "m" },
      }),
    );
    await rig.connected();
    const callsAfterRaise = async (): Promise<number> => {
      const before = rig.calls.length;
      await change(rig.store, ["cluster", cluster], (object) => ({ ...object, stateVersion: 21 }));
      await settle();
      return rig.calls.length - before;
    };
    expect([await callsAfterRaise(), await callsAfterRaise()]).toEqual([1, 0]);
  });

  test("gets a changed description", async () => {
    const channel = await rig.connected();
    channel.say({ type: "description", description: description("renamed") });
    await settle();
    expect(rig.store.view().get("node", N1)!.description!.hostname).toBe("renamed");
  });
});
