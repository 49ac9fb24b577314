// A user's program on the public API of the object store, Raft, its storage and its transport. It
// is in this package because it depends on all four.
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
import { createObjectStore, type Kinds, type Validator } from "@waggle/swarm-state/store";
import { createMemoryNetwork } from "@waggle/transport/memory";
import { onTestFinished } from "vitest";

export const PATIENT = { timeoutMs: 60_000 };

export function acceptAll<T>(): Validator<T> {
  return {
    "~standard": { version: 1, vendor: "any", validate: (value) => ({ value: value as T }) },
  };
}

/**
 * Unpacks the folders that a release has written, until the test ends. The archive also has a Raft
 * backup, `objects.backup`, and the expected values in `objects.json`.
 */
export function unpackGroup<K extends Kinds>(release: string, kinds: K) {
  const folder = mkdtempSync(join(tmpdir(), "waggle-objects-"));
  const archive = join(import.meta.dirname, `fixtures/objects-${release}.tgz`);
  const network = createMemoryNetwork();
  const members: { stop(): Promise<void> }[] = [];
  onTestFinished(async () => {
    await Promise.all(members.map((member) => member.stop()));
    rmSync(folder, { recursive: true });
  });
  execFileSync("tar", ["-xzf", archive, "-C", folder]);

  function openStorage(id: number, name = `data-${id}`) {
    const keys = { k1: new Uint8Array(32).fill(7) };
    const keyProvider = createKeyProvider(() => ({ current: "k1", keys }));
    const directory = join(folder, name);
    return openFileStore({ directory, segmentBytes: 65_536, ...(id === 2 && { keyProvider }) });
  }

  /** The members find each other only through their stored addresses. */
  async function start(id: number, name = `data-${id}`) {
    const store = createObjectStore({ kinds });
    const storage = await openStorage(id, name);
    const transport = createPeerTransport({
      transport: network.transport("127.0.0.1"),
      listen: { host: "127.0.0.1", port: 7100 + id },
      addresses: createAddressBook(nodeId(id)),
      addressFile: join(folder, name, "addresses.json"),
    });
    const raft = await createRaftNode({ id: nodeId(id), storage, transport, stateMachine: store });
    members.push(raft);
    store.connect(raft);
    return { raft, store };
  }

  /** Starts a new group of one member from the backup. */
  async function restore() {
    await restoreGroup({
      id: nodeId(5),
      backup: createReadStream(join(folder, "objects.backup")),
      stateMachine: createObjectStore({ kinds }),
      to: () => openStorage(5),
    });
    return start(5);
  }

  const expected: unknown = JSON.parse(readFileSync(join(folder, "objects.json"), "utf8"));
  return { expected, start, restore };
}
