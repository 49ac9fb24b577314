import { expect, onTestFinished, test, vi } from "vitest";
import { createLocalProposer, createSwarmStore } from "../src/index.ts";
import type { Revision, SwarmStore, Task } from "../src/index.ts";
import { annotationsOf, toStackService } from "../src/internal.ts";
import { OBJECT_BYTES_MAX } from "../src/core/limits.ts";
import { stackServiceSchema } from "../src/schema.ts";
import { clusterDraft, idOf, serviceDraft, taskDraft } from "./objects.ts";

function empty(): SwarmStore {
  return createSwarmStore({ proposer: createLocalProposer(), now: () => 1 });
}

test("large labels of a service are neither read, logged nor kept once per task", async () => {
  const proposer = createLocalProposer();
  const store = createSwarmStore({ proposer, now: () => 1 });
  const follower = empty();
  let entryBytes = 0;
  proposer.bind((index, data) => {
    entryBytes = data.length;
    store.apply(index, data);
    follower.apply(index, data);
  });
  store.startLeading();
  let reads = 0;
  const entries = Array.from({ length: 4_000 }, (_, n) => [`l${n}`, "x".repeat(80)] as const);
  const labels = new Proxy(Object.fromEntries(entries), {
    ownKeys: (target) => {
      reads += 1;
      return Reflect.ownKeys(target);
    },
  });
  const draft = serviceDraft("s1", "web");
  const spec = { ...draft.spec, labels };
  await store.update((tx) => {
    tx.create(clusterDraft());
    tx.create({ ...draft, spec });
  });
  const createTask = (name: string): Promise<void> =>
    store.update((tx) =>
      tx.create<Task>({ ...taskDraft(name), service: annotationsOf(spec), spec: spec.task }),
    );
  await createTask("t1");

  reads = 0;
  await createTask("t2");
  expect(entryBytes).toBeLessThan(1_000);
  await store.update((tx) => tx.update({ ...tx.get("task", idOf("t2"))!, slot: 7 }));
  expect(reads).toBe(0);

  const restored = empty();
  await restored.restore(store.view().index, store.snapshot());
  for (const manager of [store, follower, restored]) {
    const [first, second] = manager.view().list("task");
    expect(first!.service).toEqual({ name: "web", labels });
    expect(second!.service).toBe(first!.service);
  }
});

test("services that were read are not walked or encoded again in a revision, but count for its size", () => {
  const fork = empty().fork({ now: () => 1 });
  fork.update((tx) => tx.create(clusterDraft()));
  const { spec } = serviceDraft("s1", "web");
  const labels = Object.fromEntries(Array.from({ length: 100 }, (_, n) => [n, "x".repeat(1_000)]));
  const service = stackServiceSchema.read(toStackService({ ...spec, labels }, String), "");
  const create = (count: number): void => {
    const services = Array.from({ length: count }, () => service);
    const content = { services, networks: [], secrets: [], configs: [] };
    fork.update((tx) =>
      tx.create<Revision>({ kind: "revision", id: idOf(`r${count}`), spec: content }),
    );
  };
  const fitting = Math.floor(OBJECT_BYTES_MAX / JSON.stringify(service).length);
  onTestFinished(() => void vi.restoreAllMocks());
  const keys = vi.spyOn(Object, "keys");
  const stringify = vi.spyOn(JSON, "stringify");
  create(fitting);
  expect(stringify.mock.calls.length).toBe(0);
  expect(keys.mock.calls.some(([value]) => value === service.spec.labels)).toBe(false);
  expect(() => create(fitting + 1)).toThrow("larger than");
});
