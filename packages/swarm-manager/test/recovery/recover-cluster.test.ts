import type { Volume } from "@waggle/swarm-state";
import { volumeId } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { initialiseCluster } from "../../src/index.ts";
import { recoverCluster } from "../../src/recovery/recover-cluster.ts";
import { otherManagers } from "../../src/internal.ts";
import { rejection } from "../support/control.ts";
import { create, openStore } from "../support/open-store.ts";
import { createIds, idOf, managerNode, node, task } from "../support/samples.ts";

const self = { nodeId: idOf("m1"), raftId: 71, address: "10.0.0.7:2377" };

test("one manager takes over: other present and future managers are removed, and all else stays", async () => {
  const store = openStore();
  const first = { id: self.nodeId, raftId: 1, address: "10.0.0.1:2377" } as const;
  await initialiseCluster(store, {
    node: { ...first, availability: "drain" },
    newId: createIds(),
  });
  const demoted = managerNode("m3", 3);
  const joining = managerNode("m4", 4);
  await create(
    store,
    managerNode("m2", 2),
    { ...demoted, spec: { ...demoted.spec, role: "worker" } },
    { ...joining, manager: undefined },
    node("w1"),
    task("t1", "w1", "running"),
    task("t2", "m2", "running"),
  );
  const cluster = [...store.view().list("cluster")];
  const expected = otherManagers(store.view(), self.nodeId);

  expect(await recoverCluster(store, self)).toEqual(expected);

  expect(expected.map(({ id }) => id)).toEqual([idOf("m2"), idOf("m3"), idOf("m4")]);
  expect([...store.view().list("node")].map(({ id }) => id)).toEqual([self.nodeId, idOf("w1")]);
  expect(store.view().get("node", self.nodeId)).toMatchObject({
    spec: { role: "manager", availability: "drain" },
    manager: { raftId: 71, address: "10.0.0.7:2377" },
  });
  expect([...store.view().list("cluster")]).toEqual(cluster);
  expect(store.view().count("task")).toBe(2);
});

test("a store without the swarm's state, or of another swarm, is refused unchanged", async () => {
  const store = openStore();
  expect((await rejection(recoverCluster(store, self))).code).toBe("failed-precondition");
  await initialiseCluster(store, {
    node: { id: idOf("m9"), raftId: 1, address: "10.0.0.9:1", availability: "active" },
    newId: createIds(),
  });
  expect((await rejection(recoverCluster(store, self))).code).toBe("not-found");
  expect(store.view().count("node")).toBe(1);
});

test("the new store of a transfer is not deleted, because the transfer may have ended since", async () => {
  const store = openStore();
  await initialiseCluster(store, {
    node: { ...self, id: self.nodeId, availability: "active" },
    newId: createIds(),
  });
  const storeOn = (name: string) => ({ nodeId: idOf(name), storeId: idOf(`s${name}`) });
  const earlier = [{ ...storeOn("w1"), untilMs: 1 }];
  const standby = {
    earlier,
    transfers: [{ from: storeOn("w1"), to: storeOn("w2"), sentBytes: 0 }],
  };
  const pin = {
    id: volumeId("rows"),
    name: "rows",
    nodeId: self.nodeId,
    sinceMs: 0,
    isCreated: true,
  };
  await store.update((tx) => tx.create<Volume>({ kind: "volume", ...pin, standby }));
  await recoverCluster(store, self);
  expect(store.view().get("volume", pin.id)?.standby).toEqual({ earlier });
});
