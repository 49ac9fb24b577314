import { defaultClusterSpec, STATE_VERSION } from "@waggle/swarm-state";
import { dependencyKey } from "@waggle/swarm-state/internal";
import type { DispatcherMessage } from "@waggle/swarm-state";
import { beforeEach, describe, expect, test } from "vitest";
import { settle } from "../support/manual-clock.ts";
import { createMemoryChannel } from "../support/memory-channel.ts";
import { addresses, network, networkTask } from "../support/network-samples.ts";
import { change, create, openStore } from "../support/open-store.ts";
import { description, idOf, node, task, taskStatus } from "../support/samples.ts";
import { DispatcherRig, N1, report } from "./dispatcher-rig.ts";

let rig: DispatcherRig;

beforeEach(async () => {
  rig = await DispatcherRig.start();
});

const summary = (messages: readonly DispatcherMessage[]): unknown[] =>
  messages.map((message) => {
    if (message.type !== "assignments") return message.type;
    const told = message.tasks.map(
      ({ id, desiredState }) => `${id.replace(/0+$/, "")} ${desiredState}`,
    );
    const gone = message.mode === "complete" ? [] : message.removedTaskIds;
    return [message.mode, ...told, ...gone.map((id) => `${id.replace(/0+$/, "")} gone`)];
  });

describe("a session", () => {
  test("of a node with more tasks than one frame holds begins with all of them", async () => {
    const large = "x".repeat(100_000);
    const ids = Array.from({ length: 60 }, (_, at) => `t${at}x`);
    for (const id of ids) {
      await create(rig.store, { ...task(id, "n1"), service: { name: "web", labels: { large } } });
    }
    const channel = await rig.connect();
    await settle();
    const told = channel
      .take()
      .flatMap((message) => (message.type === "assignments" ? message.tasks : []));
    expect(new Set(told.map(({ id }) => id))).toEqual(new Set(ids.map(idOf)));
    expect(channel.state).toBe("open");
  });

  test("begins with a complete set, and makes the node ready", async () => {
    await create(rig.store, task("a", "n1"), task("b", "n2"), task("c", "n1", "failed"));
    const channel = await rig.connect();
    const [accepted, ...rest] = channel.take();
    expect(accepted).toMatchObject({ type: "accepted", managers: rig.managers });
    expect(summary(rest)).toEqual([["complete", "a running", "c running"]]);
    expect(rig.store.view().get("node", N1)).toMatchObject({
      status: { state: "ready", address: "10.0.0.1:4000" },
      description: { hostname: "host" },
    });
  });

  test("ends if a late report of another session overwrites its description", async () => {
    const settings = { spec: defaultClusterSpec(), joinSecrets: { worker: "w", manager: "m" } };
    await create(rig.store, {
      kind: "cluster",
      id: idOf("cluster"),
      ...settings,
      stateVersion: STATE_VERSION,
    });
    const channel = await rig.connected();
    channel.say({ type: "description", description: description("renamed") });
    await settle();
    expect(channel.state).toBe("open");
    await rig.store.update((tx) => {
      tx.update({ ...tx.get("node", N1)!, description: description() });
    });
    await settle();
    expect(channel.state).not.toBe("open");
  });

  test("is refused permanently for an unknown node, and temporarily without the leader", async () => {
    const stranger = await rig.connect(idOf("x"));
    expect(stranger.take()).toEqual([{ type: "refused", fatal: true, reason: "node not found" }]);
    expect(stranger.state).toBe("closed");
    rig.barrier = () => Promise.reject(new Error("no quorum"));
    const early = await rig.connect();
    expect(early.take()).toMatchObject([{ type: "refused", fatal: false }]);
    expect(early.state).toBe("closed");
    expect(rig.dispatcher.nodes()).toEqual([]);
    expect(rig.calls).toEqual([]);
  });

  test("starts from the state behind the barrier, not from an older one", async () => {
    let pass: () => void = () => undefined;
    rig.barrier = () => new Promise((resolve) => (pass = resolve));
    const channel = await rig.connect();
    await create(rig.store, task("a", "n1"));
    expect(channel.take()).toEqual([]);
    pass();
    await settle();
    expect(summary(channel.take())).toEqual(["accepted", ["complete", "a running"]]);
  });

  test("is not opened for an agent that has given up meanwhile", async () => {
    let pass: () => void = () => undefined;
    rig.barrier = () => new Promise((resolve) => (pass = resolve));
    (await rig.connect()).cut();
    await settle();
    pass();
    await settle();
    expect(rig.calls).toEqual([]);
  });

  test("replaces the node's older session, and the node stays ready", async () => {
    const first = await rig.connected();
    const second = await rig.connected();
    expect(first.state).toBe("destroyed");
    expect(second.state).toBe("open");
    expect(rig.calls).toEqual(["opened", "opened", "closed lost"]);
    expect(rig.dispatcher.nodes()).toEqual([N1]);
    expect(rig.store.view().get("node", N1)!.status.state).toBe("ready");
  });

  test("that ends is reported, with a goodbye or without", async () => {
    const lost = await rig.connected();
    lost.cut();
    await settle();
    const polite = await rig.connected();
    polite.say({ type: "bye" });
    await settle();
    expect(polite.state).toBe("closed");
    expect(rig.closings.map(({ reason }) => reason)).toEqual(["lost", "bye"]);
    expect(rig.store.view().get("node", N1)!.status).toMatchObject({
      state: "down",
      message: "node shut down",
    });
  });

  test("must begin with exactly one hello, in time", async () => {
    const silent = createMemoryChannel();
    rig.dispatcher.accept(silent.manager);
    const rude = createMemoryChannel();
    rig.dispatcher.accept(rude.manager);
    report(rude, 1);
    await settle();
    expect(rude.state).toBe("destroyed");
    await rig.clock.advance(10_000);
    expect(silent.state).toBe("destroyed");
    const twice = await rig.connected();
    twice.say({ type: "hello", nodeId: N1, description: description() });
    await settle();
    expect(twice.state).toBe("destroyed");
  });

  test("is closed after an invalid message", async () => {
    const channel = await rig.connected();
    channel.sayBytes(new Uint8Array([1, 2, 3]));
    await settle();
    expect(channel.state).toBe("destroyed");
    expect(rig.closings).toHaveLength(1);
  });

  test("is closed when the agent reads nothing for a long time", async () => {
    const channel = await rig.connected();
    channel.stuck = true;
    await create(rig.store, task("a", "n1"));
    await rig.clock.advance(9_999);
    expect(channel.state).toBe("open");
    await rig.clock.advance(1);
    expect(channel.state).toBe("destroyed");
  });

  test("beyond the limit is closed at once", async () => {
    const channels = [1, 2, 3, 4].map(() => createMemoryChannel());
    for (const { manager } of channels) rig.dispatcher.accept(manager);
    expect(channels.map(({ state }) => state)).toEqual(["open", "open", "open", "destroyed"]);
    await Promise.resolve();
  });

  test("ends when the node is removed or marked as down", async () => {
    const removed = await rig.connected(idOf("n2"));
    await rig.store.update((tx) => tx.delete("node", idOf("n2")));
    await settle();
    expect(removed.take()).toEqual([{ type: "refused", fatal: true, reason: "node not found" }]);
    expect(removed.state).toBe("closed");
    const down = await rig.connected();
    await change(rig.store, ["node", N1], (n) => ({
      ...n,
      status: { ...n.status, state: "down" },
    }));
    await settle();
    expect(down.state).toBe("destroyed");
    await rig.connected();
    expect(rig.store.view().get("node", N1)!.status.state).toBe("ready");
  });
});

describe("an agent is told", () => {
  test("of changed tasks: at once after a quiet time, then in batches", async () => {
    const channel = await rig.connected();
    await rig.clock.advance(1_000);
    await create(rig.store, task("a", "n1"), task("b", "n1"), task("x", "n2"));
    await settle();
    expect(summary(channel.take())).toEqual([["incremental", "a running", "b running"]]);
    await create(rig.store, task("c", "n1"));
    await change(rig.store, ["task", idOf("a")], (t) => ({ ...t, desiredState: "shutdown" }));
    await rig.store.update((tx) => tx.delete("task", idOf("b")));
    await rig.clock.advance(99);
    expect(channel.take()).toEqual([]);
    await rig.clock.advance(1);
    expect(summary(channel.take())).toEqual([["incremental", "c running", "a shutdown", "b gone"]]);
    rig.monitor.stop();
    expect(rig.clock.timers).toBe(0);
  });

  test("within 20 ms that an address of a network no longer accepts connections", async () => {
    const networks = ["front"] as const;
    await create(rig.store, network("front"), networkTask("a", "m1", { last: 11, networks }));
    await change(rig.store, ["node", idOf("n2")], (n) => ({
      ...n,
      addresses: addresses(2, "front"),
    }));
    const channel = await rig.connect(idOf("n2"));
    const known = () =>
      channel.take().flatMap((message) => {
        if (message.type !== "assignments") return [];
        const gone = message.mode === "incremental" ? (message.removedDependencies ?? []) : [];
        return [...(message.dependencies ?? []).map(dependencyKey), ...gone];
      });
    expect(known()).toContain(`member/${idOf("a")}`);
    await create(rig.store, networkTask("b", "m1", { last: 12, networks }));
    await settle();
    expect(known()).toEqual([`member/${idOf("b")}`]);
    await create(rig.store, networkTask("c", "m1", { last: 13, networks }));
    await rig.clock.advance(10);
    expect(known()).toEqual([]);
    await change(rig.store, ["task", idOf("a")], (t) => ({ ...t, status: taskStatus("failed") }));
    await rig.clock.advance(10);
    expect(known()).toEqual([`member/${idOf("c")}`, `member/${idOf("a")}`]);
  });

  test("of the managers when they change", async () => {
    const channel = await rig.connected();
    await change(rig.store, ["node", idOf("n2")], (n) => ({
      ...n,
      manager: { raftId: 2, address: "y" },
    }));
    await settle();
    expect(channel.take()).toEqual([]);
    rig.managers = [...rig.managers, { nodeId: idOf("n2"), address: "y" }];
    rig.dispatcher.managersChanged();
    rig.dispatcher.managersChanged();
    await settle();
    expect(channel.take()).toEqual([{ type: "managers", managers: rig.managers }]);
  });

  test("everything again after a snapshot was restored", async () => {
    const channel = await rig.connected();
    const other = openStore();
    await create(other, node("n1"), task("a", "n1"));
    await rig.store.restore(100, other.snapshot());
    await settle();
    expect(summary(channel.take())).toEqual([["complete", "a running"]]);
  });
});

test("a stopped dispatcher has closed all sessions and leaves no timer", async () => {
  const channel = await rig.connected();
  const waiting = createMemoryChannel();
  rig.dispatcher.accept(waiting.manager);
  await rig.dispatcher.stop();
  expect([channel.state, waiting.state]).toEqual(["destroyed", "destroyed"]);
  const late = createMemoryChannel();
  rig.dispatcher.accept(late.manager);
  expect(late.state).toBe("destroyed");
});
