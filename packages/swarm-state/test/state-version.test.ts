import { expect, onTestFinished, test } from "vitest";
import {
  createLocalProposer,
  createSwarmStore,
  isStoreError,
  STATE_VERSION,
} from "../src/index.ts";
import { clusterOf } from "../src/swarm/store/lookups.ts";
import type { SwarmStore, Task, Transaction } from "../src/index.ts";
import { swarmStateVersion } from "../src/internal.ts";
import { KINDS } from "../src/swarm/objects/object.ts";
import { clusterDraft, idOf, nodeDraft, serviceDraft, taskDraft } from "./objects.ts";

function openStore(): SwarmStore {
  const proposer = createLocalProposer();
  const store = createSwarmStore({ proposer, now: () => 1 });
  proposer.bind((index, data) => store.apply(index, data));
  store.startLeading();
  return store;
}

async function outcome(store: SwarmStore, write: (tx: Transaction) => void): Promise<string> {
  try {
    await store.update(write);
    return "written";
  } catch (error) {
    if (!isStoreError(error)) throw error;
    return error.code;
  }
}

const NEXT = STATE_VERSION + 1;

/** Marks a kind or its schema as a later release would, until the test ends. */
function mark(target: object, key: "newest" | "since", value: unknown): void {
  Reflect.set(target, key, value);
  onTestFinished(() => void Reflect.deleteProperty(target, key));
}

test("new kinds and fields are refused until all managers understand them", async () => {
  mark(KINDS.node, "since", NEXT);
  mark(KINDS.task.schema, "newest", ({ mustMove }: Task) =>
    mustMove === undefined ? undefined : { stateVersion: NEXT, path: "mustMove" },
  );
  const store = openStore();
  await store.update((tx) => tx.create({ ...clusterDraft(), stateVersion: STATE_VERSION }));
  const writes: readonly ((tx: Transaction) => void)[] = [
    (tx) => tx.create(nodeDraft("n1")),
    (tx) => tx.create({ ...taskDraft("t1"), mustMove: true }),
  ];
  const refusals = writes.map((write) => store.update(write).catch((error: unknown) => error));
  expect(await Promise.all(refusals)).toMatchObject([
    { code: "managers-too-old", newContent: { kind: "node", stateVersion: NEXT, path: "" } },
    { code: "managers-too-old", newContent: { kind: "task", path: "mustMove" } },
  ]);
  expect(await outcome(store, (tx) => tx.create(taskDraft("t2")))).toBe("written");
  await store.update((tx) => tx.update({ ...clusterOf(tx)!, stateVersion: NEXT }));
  for (const write of writes) expect(await outcome(store, write)).toBe("written");
});

test.each([undefined, 19])(
  "a swarm with the stored version %s counts as 20",
  async (stateVersion) => {
    const store = openStore();
    await store.update((tx) => tx.create({ ...clusterDraft(), stateVersion }));
    expect(swarmStateVersion(store.view())).toBe(20);
  },
);

test("no two holders have the same address in a network", async () => {
  const store = openStore();
  const addresses = [{ networkId: idOf("net1"), address: "10.0.1.5" }];
  await store.update((tx) => {
    tx.create({ ...taskDraft("t1"), addresses });
    tx.create({ ...nodeDraft("n1"), addresses: [{ ...addresses[0]!, address: "10.0.1.2" }] });
  });
  const second = (tx: Transaction): void => tx.create({ ...taskDraft("t2"), addresses });
  expect(await outcome(store, second)).toBe("address-conflict");
  const service = {
    ...serviceDraft("s1", "web"),
    endpoint: { virtualAddresses: addresses, ports: [] },
  };
  expect(await outcome(store, (tx) => tx.create(service))).toBe("address-conflict");
  await store.update((tx) => {
    const task = tx.get("task", idOf("t1"))!;
    tx.update({ ...task, status: { ...task.status, state: "failed" } });
  });
  expect(await outcome(store, second)).toBe("written");
});
