import type { RaftStore } from "@waggle/raft-storage";
import { bootstrapState, logIndex, NO_NODE, term } from "@waggle/raft-core";
import { openFileStore } from "@waggle/raft-storage/file";
import { createMemoryStore } from "@waggle/raft-storage/memory";
import { createFaultVfs } from "@waggle/raft-storage/testing";
import { describe, expect, it, vi } from "vitest";
import { type Clock, nodeId, recoverGroup, restoreGroup } from "../src/index.ts";
import { Cluster } from "./cluster.ts";
import { randomOf } from "./random.ts";
import { Register, text } from "./register.ts";

function createDisk(): (directory: string) => Promise<RaftStore> {
  const vfs = createFaultVfs({ random: randomOf(1), names: "any" });
  return (directory) => openFileStore({ directory, vfs, segmentBytes: 16_384, idleMarkMs: 0 });
}

/** Leaves the log of a leader in `/old`: "a" and "b" in a snapshot, "c" committed, "d" not. */
async function loseMajority(cluster: Cluster) {
  const open = createDisk();
  const core = { bootstrap: { voters: [1, 2, 3].map(nodeId) } };
  await cluster.add(1, { core, storage: await open("/old"), snapshots: { intervalEntries: 3 } });
  for (const id of [2, 3]) await cluster.add(id, { core: { ...core, electionTicks: 100 } });
  const { node } = await cluster.elect();
  for (const line of ["a", "b", "c"]) await cluster.finish(node.propose(text(line)));
  for (const id of [2, 3]) await cluster.crash(id);
  await expect(cluster.finish(node.propose(text("d")))).rejects.toMatchObject({
    outcome: "unknown",
  });
  await cluster.stop(1);
  const options = async (stateMachine = new Register()) => ({
    from: await open("/old"),
    to: () => open("/new"),
    id: nodeId(4),
    stateMachine,
    nowMs: 0,
  });
  return { open, options };
}

describe("recoverGroup", () => {
  it("starts a group with the whole log, which grows again and stops old members", async () => {
    await using cluster = new Cluster();
    const { open, options } = await loseMajority(cluster);
    const report = await recoverGroup({
      ...(await options()),
      amend: async (apply) => {
        expect(await apply(text("e"))).toEqual({ index: 1_000_000_007, result: "e@1000000007" });
      },
    });
    expect(report).toEqual({
      last: { index: 6, term: 2 },
      uncommittedEntries: 1,
      missingEntries: 0,
      formerMembers: [1, 2, 3],
      start: { index: 1_000_000_007, term: 1_000_000_002 },
    });
    const { node } = await cluster.add(4, { storage: await open("/new"), formerIds: [nodeId(1)] });
    await cluster.elect();
    const { register } = await cluster.add(5);
    await cluster.finish(node.addMember(nodeId(5), new Uint8Array(0)));
    await cluster.finish(node.propose(text("f")));
    await cluster.until(() => register.lines.length === 6);
    expect(register.lines).toEqual(["a", "b", "c", "d", "e", "f"]);

    // The new member listens where the survivor did.
    const port = cluster.network.transport("node-1");
    await port.listen({
      address: { host: "node-1", port: 7_000 },
      onConnection: (connection) => node.accept(connection),
    });
    const old = await cluster.add(2);
    await cluster.until(() => old.node.status().state === "removed");
    await port.close();
  });

  it("reports the same in a dry run, which opens no new store", async () => {
    await using cluster = new Cluster();
    const { options } = await loseMajority(cluster);
    const [to, state] = [vi.fn(), new Register()];
    const planned = await recoverGroup({ ...(await options(state)), to, dryRun: true });
    expect(to).not.toHaveBeenCalled();
    expect(state.lines).toEqual(["a", "b", "c", "d"]);
    expect(state.restoredAt).toHaveLength(1);
    expect(await recoverGroup(await options())).toEqual(planned);
  });

  it("refuses an old id, an empty log and a used store, and closes the stores", async () => {
    await using cluster = new Cluster();
    const { open, options } = await loseMajority(cluster);
    await expect(recoverGroup({ ...(await options()), id: nodeId(3) })).rejects.toThrow(
      "3 is an id of the old group",
    );
    const same = { ...(await options()), to: () => open("/old") };
    await expect(recoverGroup(same)).rejects.toThrow("already has a log");
    await expect(recoverGroup({ ...same, from: await open("/typo") })).rejects.toThrow("no log");
    const broken = Object.assign(new Register(), { apply: () => Promise.reject(new Error("bug")) });
    await expect(recoverGroup(await options(broken))).rejects.toMatchObject({
      code: "state-machine",
    });
    expect((await recoverGroup(await options())).last.index).toBe(6);
  });

  it("reports that nothing was written if the snapshot cannot be restored", async () => {
    await using cluster = new Cluster();
    const { options } = await loseMajority(cluster);
    const broken = Object.assign(new Register(), {
      restore: () => Promise.reject(new Error("bug")),
    });
    await expect(recoverGroup(await options(broken))).rejects.toMatchObject({
      outcome: "refused",
      message:
        "the state machine failed to restore the snapshot, and nothing was written: Error: bug",
    });
  });

  it("starts above committed entries that the store has lost", async () => {
    const hardState = { term: term(2), vote: NO_NODE, commit: logIndex(50) };
    const report = await recoverGroup({
      from: createMemoryStore({ initial: { ...bootstrapState([nodeId(1)]), hardState } }),
      to: createMemoryStore,
      id: nodeId(2),
      stateMachine: new Register(),
      gap: 10,
    });
    expect(report).toMatchObject({ missingEntries: 49, start: { index: 60, term: 12 } });
  });

  it("gives the event loop a turn when entries take long", async () => {
    await using cluster = new Cluster();
    const { options } = await loseMajority(cluster);
    const state = new Register();
    const turns: string[] = [];
    const clock: Clock = {
      now: () => 10 * state.lines.length,
      setTimer: (_delayMs, run) => {
        turns.push(state.lines.join(""));
        setImmediate(run);
        return () => undefined;
      },
    };
    await recoverGroup({ ...(await options(state)), clock });
    expect(turns).toEqual(["abc", "abcd"]);
  });
});

it("restoreGroup starts a group from the state of a backup", async () => {
  await using cluster = new Cluster();
  const open = createDisk();
  const start = await restoreGroup({
    id: nodeId(9),
    stateMachine: Object.assign(new Register(), { lines: ["a"] }),
    last: { index: 40, term: 3 },
    gap: 100,
    to: () => open("/new"),
  });
  expect(start).toEqual({ index: 140, term: 103 });
  await cluster.add(9, { storage: await open("/new") });
  const { node, register } = await cluster.elect();
  expect((await cluster.finish(node.propose(text("b")))).result).toBe("b@142");
  expect(register.lines).toEqual(["a", "b"]);
});

it("restoreGroup keeps a state that no group has written, also with the smallest gap", async () => {
  await using cluster = new Cluster();
  const open = createDisk();
  await restoreGroup({
    id: nodeId(9),
    stateMachine: Object.assign(new Register(), { lines: ["imported"] }),
    last: { index: 0, term: 0 },
    gap: 1,
    to: () => open("/new"),
  });
  const { register } = await cluster.add(9, { storage: await open("/new") });
  expect(register.lines).toEqual(["imported"]);
});
