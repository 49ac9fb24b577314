import { nodeId } from "../src/index.ts";
import { createMemoryStore } from "@waggle/raft-storage/memory";
import { describe, expect, it } from "vitest";
import { Cluster, hostOf } from "./cluster.ts";
import { createGatedStore, type Gates } from "./gated-store.ts";
import { text } from "./register.ts";

describe("a single node", () => {
  it("leads, applies and reads", async () => {
    await using cluster = await Cluster.start([1]);
    const { node, register, events } = await cluster.elect();
    const applied = await cluster.finish(node.propose(text("a")));
    expect(applied.result).toBe(`a@${applied.index}`);
    expect(register.lines).toEqual(["a"]);
    expect(await cluster.finish(node.read())).toBe(applied.index);
    expect(events.map(({ type }) => type)).toContain("leading");
  });

  it("leads at the first tick, also after a restart and after its group shrank to one", async () => {
    await using cluster = await Cluster.start([1]);
    const tickMs = 50;
    const { node } = await cluster.elect();
    expect(cluster.clock.now()).toBeLessThanOrEqual(2 * tickMs);
    await cluster.add(2);
    await cluster.finish(node.addMember(nodeId(2), text("")));
    await cluster.finish(node.removeMember(nodeId(2)));
    await cluster.stop(2);
    await cluster.stop(1);
    const startedAt = cluster.clock.now();
    await cluster.add(1);
    await cluster.elect();
    expect(cluster.clock.now() - startedAt).toBeLessThanOrEqual(2 * tickMs);
  });

  it("puts proposals of one turn into one write", async () => {
    await using cluster = await Cluster.start([1]);
    const { node, register } = await cluster.elect();
    const before = node.status().core.lastIndex;
    const calls = Array.from({ length: 100 }, (_, at) => node.propose(text(`${at}`)));
    const applied = await cluster.finish(Promise.all(calls));
    expect(applied.map(({ index }) => index)).toEqual(applied.map((_, at) => before + 1 + at));
    expect(register.lines).toHaveLength(100);
  });

  it("restores its state after a restart", async () => {
    await using cluster = await Cluster.start([1]);
    const first = await cluster.elect();
    for (const line of ["a", "b", "c"]) await cluster.finish(first.node.propose(text(line)));
    await cluster.stop(1);
    const second = await cluster.add(1);
    await cluster.elect();
    expect(second.register.lines).toEqual(["a", "b", "c"]);
  });

  it("restores its state from a snapshot and the later entries", async () => {
    await using cluster = await Cluster.start([1], {
      snapshots: { intervalEntries: 10, trailingEntries: 3 },
    });
    const first = await cluster.elect();
    const lines = Array.from({ length: 37 }, (_, at) => `line ${at}`);
    for (const line of lines) await cluster.finish(first.node.propose(text(line)));
    await cluster.until(() => first.node.status().core.firstIndex > 20);
    await cluster.stop(1);
    const second = await cluster.add(1);
    await cluster.elect();
    expect(second.register.lines).toEqual(lines);
    expect(second.register.restoredAt).toHaveLength(1);
  });

  it("refuses invalid and excess proposals", async () => {
    await using cluster = await Cluster.start([1], { limits: { pendingProposalsMax: 3 } });
    const { node, register } = await cluster.elect();
    await expect(node.propose(new Uint8Array(0))).rejects.toMatchObject({
      code: "invalid-argument",
    });
    await expect(node.propose(new Uint8Array(5_000_000))).rejects.toMatchObject({
      code: "invalid-argument",
      outcome: "refused",
    });
    const calls = ["a", "b", "c"].map((line) => node.propose(text(line)));
    await expect(node.propose(text("d"))).rejects.toMatchObject({
      code: "overloaded",
      outcome: "refused",
    });
    await cluster.finish(Promise.all(calls));
    expect(register.lines).toEqual(["a", "b", "c"]);
  });

  it("rejects an aborted proposal, and reports whether it may still be applied", async () => {
    await using cluster = await Cluster.start([1]);
    const { node, register } = await cluster.elect();
    const early = AbortSignal.abort();
    await expect(node.propose(text("a"), { signal: early })).rejects.toMatchObject({
      outcome: "refused",
    });
    const controller = new AbortController();
    const call = node.propose(text("b"), { signal: controller.signal });
    controller.abort();
    await expect(call).rejects.toMatchObject({ code: "aborted", outcome: "refused" });
    let open: () => void = () => undefined;
    register.gate = new Promise((resolve) => (open = resolve));
    const late = new AbortController();
    const handed = node.propose(text("c"), { signal: late.signal });
    await cluster.breathe();
    late.abort();
    await expect(handed).rejects.toMatchObject({ code: "aborted", outcome: "unknown" });
    open();
    await cluster.until(() => register.lines.includes("c"));
    expect(register.lines).toEqual(["c"]);
  });

  it("fails when its state machine does", async () => {
    await using cluster = await Cluster.start([1]);
    const { node, register, events } = await cluster.elect();
    register.gate = Promise.reject(new RangeError("on purpose"));
    const call = cluster.finish(node.propose(text("a")));
    await expect(call).rejects.toMatchObject({ code: "stopped-in-flight", outcome: "unknown" });
    expect(events.at(-1)).toMatchObject({ type: "failed", error: { code: "state-machine" } });
    expect(node.status().state).toBe("failed");
    await expect(node.propose(text("b"))).rejects.toMatchObject({ code: "stopped" });
  });

  it("closes its store when it cannot start", async () => {
    const store = createMemoryStore();
    await using cluster = new Cluster();
    await expect(cluster.add(1, { storage: store, core: { tickMs: 0 } })).rejects.toMatchObject({
      code: "invalid-argument",
    });
    await expect(store.openSnapshot()).rejects.toMatchObject({ code: "closed" });
  });

  it("refuses limits that allow a batch larger than the store accepts", async () => {
    const limits = { pendingBytesMax: 100_000_000 };
    const starting = Cluster.start([1], { limits });
    await expect(starting).rejects.toMatchObject({ code: "invalid-argument" });
  });

  it("stops and settles all calls although its disk is stalled and its transport throws", async () => {
    const gates: Gates = {};
    const stuck = new Promise<void>(() => undefined);
    const transport = {
      dial: () => Promise.reject(new RangeError("a group of one dials nobody")),
      close: () => {
        throw new RangeError("on purpose");
      },
    };
    const storage = { ...createGatedStore(gates), close: () => stuck };
    await using cluster = await Cluster.start([1], { transport, storage });
    const { node } = await cluster.elect();
    gates.append = stuck;
    const call = node.propose(text("a")).catch((error: unknown) => error);
    await cluster.breathe();
    await cluster.finish(node.stop());
    expect(await call).toMatchObject({ code: "stopped-in-flight", place: { index: 3 } });
  });

  it("settles all calls when it stops", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    const { node } = await cluster.elect();
    cluster.network.partition([[hostOf(node.id)]]);
    const propose = node.propose(text("a"));
    const read = node.read();
    propose.catch(() => undefined);
    read.catch(() => undefined);
    await cluster.breathe();
    const queued = node.propose(text("b"));
    queued.catch(() => undefined);
    await cluster.finish(node.stop());
    await expect(propose).rejects.toMatchObject({ outcome: "unknown" });
    await expect(read).rejects.toMatchObject({ code: "stopped", outcome: "refused" });
    await expect(queued).rejects.toBeDefined();
    await expect(node.propose(text("c"))).rejects.toMatchObject({ code: "stopped" });
    await expect(node.read()).rejects.toMatchObject({ code: "stopped" });
    await expect(node.addMember(nodeId(9), text(""))).rejects.toMatchObject({ code: "stopped" });
  });
});

describe("a group of three", () => {
  it("elects one leader and applies the same entries on all members", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    const { node } = await cluster.elect();
    const lines = Array.from({ length: 50 }, (_, at) => `line ${at}`);
    await cluster.finish(Promise.all(lines.map((line) => node.propose(text(line)))));
    const all = [...cluster.members.values()];
    await cluster.until(() => all.every(({ register }) => register.lines.length === 50));
    for (const { register } of all) expect(register.lines).toEqual(lines);
    const leaders = all.flatMap(({ events }) => events.filter(({ type }) => type === "leading"));
    expect(leaders).toHaveLength(1);
  });

  it("refuses proposals on a follower and names the leader", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    const leader = await cluster.elect();
    const follower = [...cluster.members.values()].find((member) => member !== leader)!;
    await expect(follower.node.propose(text("a"))).rejects.toMatchObject({
      code: "not-leader",
      outcome: "refused",
      leader: leader.node.id,
    });
  });

  it("reads earlier writes on any member", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    const leader = await cluster.elect();
    for (const line of ["a", "b"]) {
      const { index } = await cluster.finish(leader.node.propose(text(line)));
      for (const { node, register } of cluster.members.values()) {
        expect(await cluster.finish(node.read())).toBeGreaterThanOrEqual(index);
        expect(register.lines).toContain(line);
      }
    }
  });

  it("continues without its leader, which catches up when it returns", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    const first = await cluster.elect();
    await cluster.finish(first.node.propose(text("a")));
    await cluster.crash(first.node.id);
    const second = await cluster.elect();
    expect(second.node.id).not.toBe(first.node.id);
    for (const line of ["b", "c"]) await cluster.finish(second.node.propose(text(line)));
    const back = await cluster.add(first.node.id);
    await cluster.until(() => back.register.lines.length === 3);
    expect(back.register.lines).toEqual(["a", "b", "c"]);
    expect(back.register.restoredAt).toEqual([]);
  });

  it("sends a snapshot to a member that is too far behind", async () => {
    const options = { snapshots: { intervalEntries: 20, trailingEntries: 5 } };
    await using cluster = await Cluster.start([1, 2, 3], options);
    const { node } = await cluster.elect();
    const behind = [1, 2, 3].find((id) => id !== node.id)!;
    await cluster.crash(behind);
    const lines = Array.from({ length: 200 }, (_, at) => `line ${at}`);
    for (const line of lines) await cluster.finish(node.propose(text(line)));
    await cluster.until(() => node.status().core.firstIndex > 100);
    const back = await cluster.add(behind, options);
    await cluster.until(() => back.register.lines.length === 200);
    expect(back.register.lines).toEqual(lines);
    expect(back.register.restoredAt).toHaveLength(1);
    expect(back.events.map(({ type }) => type)).toContain("restored");
    await cluster.finish(node.propose(text("after")));
    await cluster.until(() => back.register.lines.at(-1) === "after");
  });

  it("accepts a function as the snapshot interval", async () => {
    let intervalEntries = 1_000;
    const options = {
      snapshots: {
        intervalEntries: () => intervalEntries,
        trailingEntries: () => intervalEntries / 2,
      },
    };
    await using cluster = await Cluster.start([1], options);
    const { node } = await cluster.elect();
    for (let at = 0; at < 30; at += 1) await cluster.finish(node.propose(text(`line ${at}`)));
    expect(node.status().core.firstIndex).toBeLessThan(3);
    intervalEntries = 10;
    await cluster.finish(node.propose(text("due")));
    await cluster.until(() => node.status().core.firstIndex > 20);
  });

  it("commits nothing and loses nothing without a quorum", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    const old = await cluster.elect();
    await cluster.finish(old.node.propose(text("a")));
    cluster.network.partition([[hostOf(old.node.id)]]);
    const lost = old.node.propose(text("lost"));
    const read = old.node.read({ timeoutMs: 2_000 });
    const others = [1, 2, 3].filter((id) => id !== old.node.id);
    await expect(cluster.finish(lost)).rejects.toMatchObject({
      code: "leadership-lost",
      outcome: "unknown",
    });
    await expect(cluster.finish(read)).rejects.toMatchObject({ code: "timeout" });
    const next = await cluster.elect(others);
    await cluster.finish(next.node.propose(text("b")));
    cluster.network.heal();
    await cluster.until(() => old.register.lines.length === 2);
    expect(old.register.lines).toEqual(["a", "b"]);
  });

  it("completes a read across a change of leader", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    const old = await cluster.elect();
    const others = [1, 2, 3].filter((id) => id !== old.node.id);
    const { index } = await cluster.finish(old.node.propose(text("a")));
    cluster.network.partition([[hostOf(old.node.id)]]);
    const read = cluster.get(others[0]!).node.read({ timeoutMs: 60_000 });
    expect(await cluster.finish(read)).toBeGreaterThanOrEqual(index);
  });

  it("keeps its leader while one member applies slowly", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    const { node } = await cluster.elect();
    const slow = [...cluster.members.values()].find((member) => member.node !== node)!;
    let open: () => void = () => undefined;
    slow.register.gate = new Promise((resolve) => (open = resolve));
    const { term } = node.status().core;
    for (let at = 0; at < 100; at += 1) await cluster.finish(node.propose(text(`${at}`)));
    await cluster.pass(10_000);
    expect(node.status().core).toMatchObject({ role: "leader", term });
    expect(slow.register.lines).toEqual([]);
    open();
    await cluster.until(() => slow.register.lines.length === 100);
  });

  it("transfers leadership on request, and when its leader stops", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    const first = await cluster.elect();
    const target = [1, 2, 3].find((id) => id !== first.node.id)!;
    expect(await cluster.finish(first.node.transferLeadership(nodeId(target)))).toBe(target);
    const second = await cluster.elect();
    expect(second.node.id).toBe(target);
    const { term } = second.node.status().core;
    const startedAt = cluster.clock.now();
    await cluster.stop(target);
    // Without a transfer the others would wait for an election timeout first.
    expect(cluster.clock.now() - startedAt).toBeLessThan(500);
    const third = await cluster.elect();
    expect(third.node.status().core.term).toBe(term + 1);
  });
});
