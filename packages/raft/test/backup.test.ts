import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { openFileStore } from "@waggle/raft-storage/file";
import { createMemoryStore } from "@waggle/raft-storage/memory";
import { createFaultVfs } from "@waggle/raft-storage/testing";
import { describe, expect, it, vi } from "vitest";
import { nodeId, restoreGroup } from "../src/index.ts";
import { createTestCluster } from "../src/testing/index.ts";
import { Cluster } from "./cluster.ts";
import { randomOf } from "./random.ts";
import { Register, text } from "./register.ts";

async function start() {
  const cluster = await createTestCluster({ seed: 1, stateMachine: () => new Register() });
  const leader = await cluster.elected();
  const { index } = await cluster.settle(leader.node.submit(text("a")));
  return { cluster, leader, index, follower: cluster.member((leader.id % 3) + 1) };
}

describe("snapshot", () => {
  it("is durable, needs no quorum, and is not taken twice", async () => {
    const { cluster, leader, index } = await start();
    const taken = vi.spyOn(leader.stateMachine, "snapshot");
    cluster.partition([leader.id]);
    expect(await cluster.settle(leader.node.snapshot())).toEqual({ index, term: 2 });
    await cluster.settle(leader.node.snapshot());
    expect(taken).toHaveBeenCalledOnce();
    leader.crash("power");
    await cluster.start(leader.id);
    expect(leader.stateMachine.restoredAt).toEqual([index]);
    expect(await cluster.settle(leader.node.snapshot())).toEqual({ index, term: 2 });
  });

  it("waits for the end of a batch, until its deadline", async () => {
    const { cluster, leader, index } = await start();
    leader.stateMachine.gate = cluster.sleep(1_000);
    void leader.node.submit(text("b"));
    await cluster.advance(100);
    const hasty = leader.node.snapshot({ timeoutMs: 200 });
    await expect(cluster.settle(hasty)).rejects.toMatchObject({ code: "timeout" });
    expect(await cluster.settle(leader.node.snapshot())).toMatchObject({ index: index + 1 });
  });

  it("reports a full disk, and the node continues", async () => {
    const { cluster, leader } = await start();
    leader.trouble({ fault: (operation) => (operation === "create" ? "ENOSPC" : undefined) });
    await expect(cluster.settle(leader.node.snapshot())).rejects.toThrow("insufficient space");
    await cluster.settle(leader.node.submit(text("b")));
  });
});

describe("backup", () => {
  it("has all confirmed commands, even from a member that is behind, and starts a group", async () => {
    const { cluster, leader, follower } = await start();
    cluster.partition([follower.id]);
    await cluster.settle(leader.node.submit(text("b")));
    const reading = buffer(follower.node.backup());
    await cluster.advance(200);
    cluster.network.heal();
    const bytes = await cluster.settle(reading);

    const vfs = createFaultVfs({ random: randomOf(1), names: "any" });
    const to = () => openFileStore({ directory: "/new", vfs, segmentBytes: 16_384, idleMarkMs: 0 });
    const backup = Readable.from([...bytes].map((byte) => Uint8Array.of(byte)));
    const first = await restoreGroup({
      id: nodeId(4),
      nowMs: 0,
      to,
      stateMachine: new Register(),
      backup,
    });
    expect(first).toEqual({ index: 1_000_000_004, term: 1_000_000_002 });
    await using restored = new Cluster();
    const { node, register } = await restored.add(4, { storage: await to() });
    await restored.finish(node.submit(text("c")));
    expect(register.lines).toEqual(["a", "b", "c"]);
  });

  it("starts above an earlier restore of the same backup, unless the gap is given", async () => {
    const { cluster, leader } = await start();
    const backup = await cluster.settle(buffer(leader.node.backup()));
    const restore = (options: { nowMs: number; gap?: number }) =>
      restoreGroup({
        id: nodeId(4),
        to: createMemoryStore,
        stateMachine: new Register(),
        backup,
        ...options,
      });
    const nowMs = Date.UTC(2030, 0);
    const [first, second] = [await restore({ nowMs }), await restore({ nowMs: nowMs + 1_000 })];
    expect(second).toEqual({ index: first.index + 1e6, term: first.term + 1e6 });
    expect(await restore({ nowMs, gap: 5 })).toMatchObject({ term: 7 });
    expect(await restore({ nowMs: Date.UTC(9999, 0) })).toMatchObject({ index: 2 ** 51 });
  });

  it("starts above all earlier restores, also minutes after the last one", async () => {
    const restore = (last: { index: number; term: number }, minute: number) =>
      restoreGroup({
        id: nodeId(4),
        to: createMemoryStore,
        stateMachine: new Register(),
        last,
        nowMs: Date.UTC(2030, 0, 1, 0, minute),
      });
    const original = { index: 5, term: 2 };
    const first = await restore(original, 0);
    const later = [await restore(first, 1), await restore(first, 2), await restore(original, 3)];
    expect(later.map(({ index }) => index - first.index)).toEqual([60e6, 120e6, 180e6]);
    // A clock that stands still or is behind leaves the whole gap.
    for (const minute of [0, -1]) {
      expect((await restore(first, minute)).index).toBe(first.index + 1e9);
    }
  });

  it("is refused if it is cut, changed or extended anywhere, or the id is an old one", async () => {
    const { cluster, leader } = await start();
    const bytes = await cluster.settle(buffer(leader.node.backup()));
    const careless = new Register();
    careless.restore = async (_index, chunks) => {
      await buffer(chunks).catch(() => undefined);
    };
    const to = vi.fn<() => never>();
    const broken = [...bytes].flatMap((byte, at) => [bytes.subarray(0, at), bytes.with(at, ~byte)]);
    for (const stateMachine of [new Register(), careless]) {
      for (const backup of [...broken, Buffer.concat([bytes, bytes])]) {
        const call = restoreGroup({ id: nodeId(4), to, stateMachine, backup });
        await expect(call).rejects.toMatchObject({ code: "invalid-argument" });
      }
    }
    const call = restoreGroup({ id: nodeId(2), to, stateMachine: careless, backup: bytes });
    await expect(call).rejects.toThrow("an id of the old group");
    expect(to).not.toHaveBeenCalled();
  });
});
