import type { Node } from "@waggle/swarm-state";
import { describe, expect, it } from "vitest";
import { createPeerDirectory, encodeMemberContext } from "../../src/membership/peer-directory.ts";
import { change as changeObject, create, openStore } from "../support/open-store.ts";
import { idOf, managerNode, node as workerNode } from "../support/samples.ts";

const nodeId = (raftId: number): string => idOf(`m${raftId}`);
const peer = (raftId: number, address = `10.0.0.${raftId}:1`) => ({
  nodeId: nodeId(raftId),
  raftId,
  address,
});

/** A directory on a store of its own, with the number of changes that it reported. */
function setup(known: readonly ReturnType<typeof peer>[] = []) {
  const store = openStore();
  let changes = 0;
  const directory = createPeerDirectory({
    store,
    known,
    onChange: (managers) => {
      expect(managers).toEqual(directory.all());
      changes += 1;
    },
  });
  const add = (raftId: number): Promise<void> =>
    create(store, {
      ...managerNode(`m${raftId}`, raftId),
      manager: { raftId, address: peer(raftId).address, stateVersion: 2 },
    });
  const change = (raftId: number, edit: (node: Node) => Node): Promise<void> =>
    changeObject(store, ["node", nodeId(raftId)], edit);
  return { store, directory, changes: () => changes, add, change };
}

describe("the directory of managers", () => {
  it("begins with what was known before a restart", () => {
    const { directory, changes } = setup([peer(1), peer(2)]);
    expect(directory.all()).toEqual([peer(1), peer(2)]);
    expect(directory.addressOf(2)).toBe("10.0.0.2:1");
    expect(directory.addressOf(3)).toBeUndefined();
    expect(changes()).toBe(0);
  });

  it("takes newer addresses from the store, and reports only changes", async () => {
    const { directory, changes, add, change } = setup([peer(1, "10.9.9.9:1")]);
    await add(1);
    expect(directory.addressOf(1)).toBe("10.0.0.1:1");
    expect(changes()).toBe(1);
    await change(1, (node) => ({ ...node, status: { ...node.status, state: "ready" } }));
    expect(changes()).toBe(1);
  });

  it("does not list workers", async () => {
    const { store, directory, changes } = setup();
    await create(store, workerNode("w"));
    expect(directory.all()).toEqual([]);
    expect(changes()).toBe(0);
  });

  it("learns of a member from the change of the group, before the store knows it", () => {
    const { directory, changes } = setup();
    directory.memberAdded(7, encodeMemberContext(peer(7)));
    expect(directory.all()).toEqual([peer(7)]);
    directory.memberAdded(7, encodeMemberContext(peer(7)));
    expect(changes()).toBe(1);
  });

  it.each([
    ["nothing", ""],
    ["no JSON", "{"],
    ["no address", '{"nodeId":"x"}'],
    ["an endless address", JSON.stringify({ nodeId: "x", address: "a".repeat(301) })],
  ])("tolerates a change of the group that carries %s", (_what, text) => {
    const { directory, changes } = setup();
    directory.memberAdded(7, Buffer.from(text));
    expect(directory.all()).toEqual([]);
    expect(changes()).toBe(0);
  });

  it("forgets a member that was removed", () => {
    const { directory, changes } = setup([peer(1), peer(2)]);
    directory.memberRemoved(2);
    directory.memberRemoved(2);
    expect(directory.all()).toEqual([peer(1)]);
    expect(changes()).toBe(1);
  });

  it("does not keep a removed member that the store still named for a while", async () => {
    const { directory, add, change } = setup();
    await add(1);
    await add(2);
    directory.memberRemoved(2);
    // The session of the removed manager ends before its membership is struck from the store.
    await change(2, (node) => ({ ...node, status: { ...node.status, state: "down" } }));
    await change(2, (node) => ({ ...node, manager: undefined }));
    expect(directory.all()).toEqual([peer(1)]);
  });

  it("forgets a manager whose node is deleted", async () => {
    const { store, directory, add } = setup();
    await add(1);
    await add(2);
    await store.update((tx) => tx.delete("node", nodeId(2)));
    expect(directory.all()).toEqual([peer(1)]);
  });

  it("keeps a member that the store has not named yet", async () => {
    const { directory, add } = setup([peer(3)]);
    await add(1);
    expect(directory.all()).toEqual([peer(3), peer(1)]);
  });

  it("after a snapshot, forgets managers that are missing in it, and keeps newer ones", async () => {
    const { store, directory, add, changes } = setup([peer(9)]);
    await add(1);
    await add(2);
    const newer = setup();
    await newer.add(1);
    await newer.add(3);
    const before = changes();
    store.stopLeading();
    await store.restore(50, newer.store.snapshot());
    expect(directory.all()).toEqual([peer(9), peer(1), peer(3)]);
    expect(changes()).toBe(before + 1);
  });
});
