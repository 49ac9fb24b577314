import { expect, test } from "vitest";
import { hostnameOf } from "@waggle/swarm-state/internal";
import { addNode, initialiseCluster, setManagerMembership, withdrawNode } from "../../src/index.ts";
import { rejection } from "../support/control.ts";
import { create, openStore } from "../support/open-store.ts";
import { createIds, description, idOf, node } from "../support/samples.ts";

test("nodes join, become managers, and are withdrawn if the join fails", async () => {
  const store = openStore();
  const newId = createIds();
  const request = {
    role: "manager",
    availability: "drain",
    hostname: "h",
    address: "10.0.0.7:1",
  } as const;
  const joined = await addNode(store, request, { newId });
  expect(joined).toMatchObject({
    spec: { role: "manager", availability: "drain" },
    status: { state: "unknown", address: "10.0.0.7:1" },
  });
  expect(joined.manager).toBeUndefined();
  await setManagerMembership(store, joined.id, { raftId: 7, address: "10.0.0.7:1" });
  expect((await rejection(withdrawNode(store, joined.id))).code).toBe("failed-precondition");
  await setManagerMembership(store, joined.id, undefined);
  await withdrawNode(store, joined.id);
  await withdrawNode(store, joined.id);
  expect(store.view().count("node")).toBe(0);
  await create(store, node("n1", { description: description() }));
  expect((await rejection(withdrawNode(store, idOf("n1")))).code).toBe("failed-precondition");
});

test("a new node can be found by the name that it gave", async () => {
  const store = openStore();
  const newId = createIds();
  const request = { role: "worker", availability: "active", address: "10.0.0.7:1" } as const;
  const first = { id: newId(), raftId: 1, address: "10.0.0.1:1", hostname: "First" } as const;
  await initialiseCluster(store, { node: { ...first, availability: "active" }, newId });
  expect(store.view().byName("node", "first")?.id).toBe(first.id);
  const joined = await addNode(store, { ...request, hostname: "Late" }, { newId });
  expect(store.view().byName("node", "late")).toEqual(joined);
  expect(hostnameOf(joined)).toBe("Late");
});
