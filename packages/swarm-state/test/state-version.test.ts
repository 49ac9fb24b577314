import { expect, test } from "vitest";
import {
  createLocalProposer,
  createSwarmStore,
  isStoreError,
  STATE_VERSION,
} from "../src/index.ts";
import type {
  Network,
  ObjectDraft,
  Service,
  ServiceMode,
  SwarmStore,
  Transaction,
} from "../src/index.ts";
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

const network: ObjectDraft<Network> = {
  kind: "network",
  id: idOf("net1"),
  spec: {
    name: "front",
    labels: {},
    driver: { name: "overlay", options: {} },
    internal: false,
    attachable: false,
    ingress: false,
  },
  vxlanId: 4097,
  subnet: "10.0.1.0/24",
  engineRange: "10.0.1.248/29",
};

const withMounts = (): ObjectDraft<Service> => {
  const draft = serviceDraft("s1", "web");
  const container = {
    ...draft.spec.task.container,
    image: "redis",
    mounts: [{ type: "volume", source: "data", target: "/data", readOnly: false }] as const,
  };
  return { ...draft, spec: { ...draft.spec, task: { ...draft.spec.task, container } } };
};

function jobDraft(word: string, mode: ServiceMode): ObjectDraft<Service> {
  const draft = serviceDraft(word, word);
  const jobStatus = { iteration: 0, startedAtMs: 1 };
  return { ...draft, spec: { ...draft.spec, mode }, jobStatus };
}

test("new kinds, values and fields are refused until all managers understand them", async () => {
  const store = openStore();
  await store.update((tx) => tx.create(clusterDraft()));
  const global = serviceDraft("s2", "everywhere");
  const writes: readonly ((tx: Transaction) => void)[] = [
    (tx) => tx.create(network),
    (tx) => tx.create(withMounts()),
    (tx) => tx.create<Service>({ ...global, spec: { ...global.spec, mode: { type: "global" } } }),
    (tx) => tx.create(jobDraft("s4", { type: "global-job" })),
    (tx) =>
      tx.create(jobDraft("s5", { type: "replicated-job", maxConcurrent: 2, totalCompletions: 5 })),
    (tx) => tx.create({ ...taskDraft("t4"), jobIteration: 0 }),
  ];
  for (const write of writes) expect(await outcome(store, write)).toBe("managers-too-old");
  expect(await outcome(store, (tx) => tx.create(serviceDraft("s3", "old")))).toBe("written");
  await store.update((tx) => {
    for (const cluster of tx.list("cluster")) {
      tx.update({ ...cluster, stateVersion: STATE_VERSION });
    }
  });
  for (const write of writes) expect(await outcome(store, write)).toBe("written");
});

test("a refusal names the content that the managers do not understand", async () => {
  const store = openStore();
  await store.update((tx) => tx.create(clusterDraft()));
  const refusals = await Promise.all([
    store.update((tx) => tx.create(network)).catch((error: unknown) => error),
    store.update((tx) => tx.create(withMounts())).catch((error: unknown) => error),
  ]);
  expect(refusals).toMatchObject([
    { newContent: { kind: "network", stateVersion: 2, path: "" } },
    { newContent: { kind: "service", stateVersion: 2, path: "spec.task.container.mounts" } },
  ]);
});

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
