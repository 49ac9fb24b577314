import { copyFile, mkdir, mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { RECOVERY_GAP_DEFAULT as GAP } from "@waggle/raft";
import { type Entry, logIndex, NO_NODE, nodeId as raftNodeId, term } from "@waggle/raft-core";
import { createSwarmSecret } from "@waggle/swarm-identity";
import { initialiseCluster } from "@waggle/swarm-manager";
import { createSwarmStore, type Secret, type SwarmStore } from "@waggle/swarm-state";
import { expect, onTestFinished, test } from "vitest";
import {
  readIdentity,
  unlockIdentity,
  writeIdentity,
} from "../../src/base/identity/identity-file.ts";
import type { Identity } from "../../src/base/identity/identity.ts";
import { nodeKeyOf } from "../../src/migrations/shared-keys.ts";
import { openLog } from "../../src/manager/raft/open-log.ts";
import { storeRecovered } from "../../src/membership/recover-swarm.ts";
import { systemDisk } from "../../src/system/disk.ts";
import { systemPlatform } from "../../src/system/platform.ts";
import { createRecordingStore, nodeDraft, nodeId } from "../support/local-store.ts";

const LOG_KEY = new Uint8Array(32).fill(1);
const ADDRESSES = { listenAddress: "0.0.0.0:2377", advertiseAddress: "10.0.0.9:2377" };
const TERM = 7;

const secret = (name: string, number: number) => ({
  kind: "secret" as const,
  id: nodeId(number),
  spec: { name, labels: {}, data: "c2VjcmV0" },
});

/**
 * The log entries of a swarm with managers 1 to 3, worker 4 and two secrets. The last entry creates
 * the second one.
 */
async function swarmEntries(): Promise<readonly Entry[]> {
  const entries: { readonly index: number; readonly data: Uint8Array }[] = [];
  const store = createRecordingStore(entries);
  const node = {
    id: nodeId(1),
    raftId: 1,
    address: "10.0.0.1:2377",
    availability: "active",
  } as const;
  await initialiseCluster(store, { node, newId: () => nodeId(100 + entries.length) });
  await store.update((tx) => {
    for (const number of [2, 3]) {
      tx.create(nodeDraft(number, { raftId: number, address: `10.0.0.${number}:2377` }));
    }
    tx.create(nodeDraft(4, undefined));
  });
  await store.update((tx) => tx.create<Secret>(secret("confirmed", 200)));
  await store.update((tx) => tx.create<Secret>(secret("unconfirmed", 201)));
  // The first snapshot of a group has index 1.
  return entries.map(({ index, data }) => ({
    kind: "normal",
    index: logIndex(index + 1),
    term: term(TERM - 1),
    data,
  }));
}

/**
 * A data directory of manager 1, which does not know that the last entry of its log was committed.
 */
async function survivor() {
  const dataDirectory = await mkdtemp(join(tmpdir(), "waggle-recover-"));
  onTestFinished(() => rm(dataDirectory, { recursive: true, force: true }));
  const swarmSecret = createSwarmSecret();
  const identity: Identity = {
    version: 1,
    nodeId: nodeId(1),
    nodeKey: nodeKeyOf(swarmSecret),
    manager: { raftId: 1, swarmSecret, logKey: LOG_KEY },
    listenAddress: "10.0.0.1:2377",
    advertiseAddress: "10.0.0.1:2377",
    managers: [1, 2, 3].map((raftId) => ({
      nodeId: nodeId(raftId),
      raftId,
      address: `10.0.0.${raftId}:2377`,
    })),
  };
  await writeIdentity(systemDisk, dataDirectory, identity);
  const log = await openLog(systemDisk, join(dataDirectory, "raft"), () => ({ logKey: LOG_KEY }));
  const confState = {
    voters: [1, 2, 3].map(raftNodeId),
    learners: [],
    votersOutgoing: [],
    learnersNext: [],
    autoLeave: false,
  };
  const first = { index: logIndex(1), term: term(1), confState };
  await log.saveSnapshot(first, nothing(), { truncateLog: true });
  const entries = await swarmEntries();
  const last = entries.at(-1)!.index;
  const hardState = { term: term(TERM), vote: NO_NODE, commit: logIndex(last - 1) };
  await log.append({ hardState, entries, sync: true });
  await log.close();
  return { dataDirectory, identity, last };
}

async function* nothing(): AsyncGenerator<Uint8Array> {
  // An empty snapshot.
}

/**
 * Returns what a restarted node would load: the log that the identity file names, and the state in
 * its snapshot.
 */
async function restart(dataDirectory: string) {
  const identity = unlockIdentity((await readIdentity(systemDisk, dataDirectory))!);
  const log = await openLog(
    systemDisk,
    join(dataDirectory, identity.manager?.logFolder ?? "raft"),
    () => identity.manager!,
  );
  const stored = log.initial();
  const store = createSwarmStore({
    proposer: { propose: () => Promise.reject(new Error()) },
    now: () => 0,
  });
  const reader = (await log.openSnapshot())!;
  if (reader.byteLength > 0) await store.restore(reader.metadata.index, reader.chunks());
  await reader.close();
  await log.close();
  return { identity, stored, store };
}

function namesOf(store: SwarmStore): readonly string[] {
  return [...store.view().list("secret")].map(({ spec }) => spec.name);
}

test("a single manager continues with its whole log, and with a new id, term and index", async () => {
  const { dataDirectory, identity: before, last } = await survivor();

  const stored = await storeRecovered(
    { dataDirectory, platform: systemPlatform },
    before,
    ADDRESSES,
  );

  const { identity, stored: log, store } = await restart(dataDirectory);
  expect(identity).toEqual(stored);
  const { raftId } = identity.manager!;
  expect(raftId).not.toBe(1);
  expect(identity).toMatchObject({
    ...ADDRESSES,
    nodeId: before.nodeId,
    manager: { formerRaftIds: [1] },
    managers: [{ nodeId: before.nodeId, raftId, address: ADDRESSES.advertiseAddress }],
  });
  expect(log.entries).toEqual([]);
  expect(log.snapshot).toMatchObject({ confState: { voters: [raftId] } });
  expect(log.snapshot!.term).toBeGreaterThanOrEqual(TERM + GAP);
  expect(log.snapshot!.index).toBeGreaterThan(last + GAP);
  expect(log.hardState).toEqual({
    term: log.snapshot!.term,
    vote: NO_NODE,
    commit: log.snapshot!.index,
  });
  expect(namesOf(store)).toEqual(["confirmed", "unconfirmed"]);
  expect([...store.view().list("node")].map(({ id }) => id)).toEqual([nodeId(1), nodeId(4)]);
});

test("after a crash before the identity file is replaced, the old state remains, and the next attempt succeeds", async () => {
  const { dataDirectory, identity: before, last } = await survivor();
  await storeRecovered({ dataDirectory, platform: systemPlatform }, before, ADDRESSES);
  // Simulates a crash before the last step. The backup has the old identity.
  await copyFile(
    join(dataDirectory, "raft", "identity.json"),
    join(dataDirectory, "identity.json"),
  );

  const { identity, stored } = await restart(dataDirectory);
  expect(identity).toEqual(before);
  expect(stored.entries.at(-1)).toMatchObject({ index: last, term: TERM - 1 });
  expect(stored.hardState).toMatchObject({ term: TERM, commit: last - 1 });

  await storeRecovered({ dataDirectory, platform: systemPlatform }, identity, ADDRESSES);
  expect(namesOf((await restart(dataDirectory)).store)).toEqual(["confirmed", "unconfirmed"]);
});

test("a failed recovery changes nothing", async () => {
  const { dataDirectory, identity: before } = await survivor();
  // Neither the backup nor the identity file can be written.
  await mkdir(join(dataDirectory, "raft", "identity.json.new"));
  await expect(
    storeRecovered({ dataDirectory, platform: systemPlatform }, before, ADDRESSES),
  ).rejects.toThrow(/EISDIR/);
  expect((await readdir(dataDirectory)).sort()).toEqual(["identity.json", "raft"]);
  expect((await restart(dataDirectory)).identity).toEqual(before);
});
