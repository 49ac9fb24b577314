// A user's program on the public API of the object store, Raft, its storage and its transport. The
// test is in this package because it depends on all four.
import { execFileSync } from "node:child_process";
import { createReadStream, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  createAddressBook,
  createPeerTransport,
  createRaftNode,
  nodeId,
  restoreGroup,
} from "@waggle/raft";
import { createKeyProvider, openFileStore } from "@waggle/raft-storage/file";
import {
  createObjectStore,
  defineKind,
  type ObjectStore,
  type StoredObject,
  type Validator,
} from "@waggle/swarm-state/store";
import { createMemoryNetwork, type MemoryNetwork } from "@waggle/transport/memory";
import { afterEach, beforeEach, expect, test } from "vitest";

/**
 * The folders of three members, each with a snapshot and later entries, some of which conflict.
 * `objects.backup` is one transaction older. `objects.json` lists the objects of both.
 */
const ARCHIVE = join(import.meta.dirname, "fixtures/objects-4f4a008.tgz");
const PATIENT = { timeoutMs: 60_000 };

function acceptAll<T>(): Validator<T> {
  return {
    "~standard": { version: 1, vendor: "any", validate: (value) => ({ value: value as T }) },
  };
}

const kinds = {
  user: defineKind({
    schema: acceptAll<{ email: string; teams: string[] }>(),
    indexes: { email: ({ email }) => email, team: ({ teams }) => teams },
    unique: ["email"],
  }),
  note: { schema: acceptAll() },
  limit: { schema: acceptAll(), migrations: [(perSecond: number) => ({ perSecond, burst: 10 })] },
};
type Store = ObjectStore<typeof kinds>;

let folder: string;
let network: MemoryNetwork;
let expected: Record<"backup" | "latest", StoredObject[]>;
const members: { stop(): Promise<void> }[] = [];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "waggle-objects-"));
  execFileSync("tar", ["-xzf", ARCHIVE, "-C", folder]);
  expected = JSON.parse(readFileSync(join(folder, "objects.json"), "utf8")) as typeof expected;
  network = createMemoryNetwork();
});
afterEach(async () => {
  await Promise.all(members.splice(0).map((member) => member.stop()));
  rmSync(folder, { recursive: true });
});

function openStorage(id: number): ReturnType<typeof openFileStore> {
  const keys = { k1: new Uint8Array(32).fill(7) };
  const keyProvider = createKeyProvider(() => ({ current: "k1", keys }));
  const directory = join(folder, `data-${id}`);
  return openFileStore({ directory, segmentBytes: 65_536, ...(id === 2 && { keyProvider }) });
}

/** The members find each other only through their stored addresses. */
async function start(id: number): Promise<Store> {
  const store = createObjectStore({ kinds });
  const storage = await openStorage(id);
  const transport = createPeerTransport({
    transport: network.transport("127.0.0.1"),
    listen: { host: "127.0.0.1", port: 7100 + id },
    addresses: createAddressBook(nodeId(id)),
    addressFile: join(folder, `data-${id}/addresses.json`),
  });
  const raft = await createRaftNode({ id: nodeId(id), storage, transport, stateMachine: store });
  members.push(raft);
  store.connect(raft);
  return store;
}

async function expectObjects(store: Store, objects: StoredObject[]): Promise<void> {
  const view = await store.read(PATIENT);
  expect([...view.list("user"), ...view.list("note"), ...view.list("limit")]).toMatchObject(
    objects,
  );
  expect(view.countBy("user", "team", "ops")).toBe(10);
  const twin = { email: "u2@shop.test", teams: [] };
  const created = store.update((tx) => tx.create("user", "twin", twin), PATIENT);
  await expect(created).rejects.toMatchObject({ code: "exists" });
}

async function expectStoredVersionToHold(store: Store): Promise<void> {
  const { version } = expected.latest.find(({ id }) => id === "count")!;
  await store.update((tx) => tx.put("note", "count", 0, { version }), PATIENT);
  expect((await store.read(PATIENT)).get("note", "count")!.version).toBeGreaterThan(version);
}

test("three members of 4f4a008 have all their objects, and accept a write", async () => {
  const stores = await Promise.all([1, 2, 3].map(start));
  for (const store of stores) await expectObjects(store, expected.latest);
  await expectStoredVersionToHold(stores[1]!);
});

test("a Raft backup of 4f4a008 is restored with all its objects", async () => {
  await restoreGroup({
    id: nodeId(5),
    backup: createReadStream(join(folder, "objects.backup")),
    stateMachine: createObjectStore({ kinds }),
    to: () => openStorage(5),
  });
  const store = await start(5);
  await expectObjects(store, expected.backup);
  await expectStoredVersionToHold(store);
});
