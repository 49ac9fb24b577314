import { Readable } from "node:stream";
import { afterEach, describe, expect, it, vi } from "vitest";
import {
  type FileStoreOptions,
  type KeyProvider,
  openFileStore,
  type Vfs,
  type VfsFile,
} from "../src/file/index.ts";
import { resolveOptions } from "../src/file/options.ts";
import { type RaftStore, RaftStoreError } from "../src/index.ts";
import { createMemoryStore } from "../src/memory/index.ts";
import { chunksOf, entriesOf, metadataAt, assertRejects } from "../src/testing/case.ts";
import { createFaultVfs } from "../src/testing/index.ts";
import { randomOf } from "../src/testing/seeded.ts";
import { methodsOf } from "./vfs.ts";

const entries = entriesOf(1, 9);
const own = { truncateLog: false };
const plainKeys: KeyProvider = {
  wrap: (key) => Promise.resolve({ keyId: "plain", bytes: key.slice() }),
  unwrap: ({ bytes }) => Promise.resolve(bytes),
};

function bug(): never {
  throw new Error("bug");
}

/**
 * A store with nine confirmed entries. Methods that a test puts in `files` replace those of its
 * files.
 */
async function filled(options: Partial<FileStoreOptions> = {}) {
  const disk = createFaultVfs({ random: randomOf(1) });
  const files: Record<string | symbol, unknown> = {};
  const vfs: Vfs = {
    ...methodsOf(disk),
    open: async (path, mode) =>
      new Proxy(await disk.open(path, mode), {
        get: (file, name): unknown => {
          const value: unknown = files[name] ?? Reflect.get(file, name);
          return typeof value === "function" ? value.bind(file) : value;
        },
      }),
  };
  const place = { directory: "/raft", segmentBytes: 4_096, idleMarkMs: 0 };
  const open = () => openFileStore({ ...place, vfs, ...options });
  const store = await open();
  await store.append({ entries, sync: true });
  const expectNothingLost = async () => {
    await store.close();
    const again = await openFileStore({ ...place, vfs: disk, keyProvider: plainKeys });
    expect(again.initial()).toMatchObject({ entries, snapshot: undefined });
    await again.close();
  };
  return { store, vfs, files, open, expectNothingLost };
}

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

describe.each<[string, () => Promise<RaftStore> | RaftStore]>([
  ["file", async () => (await filled()).store],
  [
    "memory",
    () => createMemoryStore({ initial: { entries, hardState: undefined, snapshot: undefined } }),
  ],
])("the %s store", (_name, open) => {
  const next = entriesOf(10, 10);

  it.each<[string, object]>([
    ["the type String", { entries: [{ ...next[0], data: "text" }] }],
    ["the type ArrayBuffer", { entries: [{ ...next[0], data: new ArrayBuffer(4) }] }],
    ["the term of entry 10", { entries: [{ ...next[0], term: -1 }] }],
    ["the hard state", { hardState: { term: 1, commit: 1 } }],
  ])("refuses a batch for %s, and continues", async (message, batch) => {
    const store = await open();
    await expect(store.append({ entries: [], sync: true, ...batch })).rejects.toThrow(message);
    await store.append({ entries: next, sync: true });
    await store.close();
  });

  it.each<unknown>([undefined, new Uint8Array(1), Promise.resolve()])(
    "refuses %o as a source, and continues",
    async (source) => {
      const store = await open();
      await assertRejects(
        "snapshot-source",
        store.saveSnapshot(metadataAt(9), source as never, own),
      );
      await store.append({ entries: next, sync: true });
      await store.close();
    },
  );
});

it.each([{}, { keyProvider: plainKeys }])(
  "refuses a chunk that changes during its write",
  async (options) => {
    const { store, files, expectNothingLost } = await filled(options);
    const chunk = new Uint8Array(100_000);
    files["write"] = (data: Uint8Array) => {
      chunk.fill(1);
      return data.byteLength;
    };
    await expect(store.saveSnapshot(metadataAt(9), Readable.from([chunk]), own)).rejects.toThrow(
      "a chunk changed",
    );
    files["write"] = undefined;
    await expectNothingLost();
  },
);

it.each([-1, NaN, 1.8e18])("stores no snapshot with the time %d", async (time) => {
  const nowMs = vi.fn(() => 0.5);
  const { store, expectNothingLost } = await filled({ nowMs });
  nowMs.mockReturnValue(time);
  await expect(store.saveSnapshot(metadataAt(9), chunksOf(5, [3]), own)).rejects.toThrow(
    "nowMs must",
  );
  await expectNothingLost();
});

describe("a key provider", () => {
  it.each<[string, object]>([
    ["wrap failed: Error: bug", { wrap: bug }],
    ["wrap failed", { wrap: () => undefined }],
    ["keyId is not a string", { wrap: (bytes: Uint8Array) => bytes }],
    ["the type String", { wrap: () => ({ keyId: "a", bytes: "text" }) }],
    ["wrong length", { wrap: () => ({ keyId: "a", bytes: new Uint8Array(16) }) }],
    ["unwrap failed: Error: bug", { unwrap: () => Promise.resolve().then(bug) }],
    ["the type ArrayBuffer", { unwrap: () => new ArrayBuffer(32) }],
    ["does not return the key", { unwrap: () => new Uint8Array(32) }],
  ])("replaces no key after: %s", async (message, mistake) => {
    const keyProvider = { ...plainKeys };
    const { store, expectNothingLost } = await filled({ keyProvider });
    Object.assign(keyProvider, mistake);
    await expect(store.rotateKeys()).rejects.toThrow(message);
    await expectNothingLost();
  });

  it("may wipe the key and reuse its buffer", async () => {
    const bytes = new Uint8Array(32);
    const wrap = (key: Uint8Array) => {
      bytes.set(key);
      key.fill(0);
      return Promise.resolve({ keyId: "a", bytes });
    };
    const { store, expectNothingLost } = await filled({ keyProvider: { ...plainKeys, wrap } });
    await store.rotateKeys();
    await expectNothingLost();
  });

  it("is named if it hangs", async () => {
    const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
    vi.useFakeTimers({ toFake: ["setTimeout"] });
    await new Promise((called) => {
      void filled({ keyProvider: { ...plainKeys, wrap: () => new Promise(called) } });
    });
    vi.runAllTimers();
    expect(warn.mock.lastCall?.[0]).toContain("wrap has not ended");
  });
});

describe("a vfs", () => {
  it("that lists paths does not get a new log in the place of the old", async () => {
    const { store, vfs, open, expectNothingLost } = await filled();
    await store.close();
    const paths = (await vfs.list("/raft")).map((name) => `/raft/${name}`);
    vfs.list = () => Promise.resolve(paths);
    await expect(open()).rejects.toThrow("list of the vfs returned paths");
    await expectNothingLost();
  });

  it("whose reads end early does not shorten the log", async () => {
    const { store, files, open, expectNothingLost } = await filled();
    await store.close();
    files["read"] = function (this: VfsFile, target: Uint8Array, position: number) {
      return position > 0 ? 0 : this.read(target.subarray(0, 200), 0);
    };
    await expect(open()).rejects.toThrow("returned 0 before the end");
    await expectNothingLost();
  });

  it.each([undefined, 0, { bytesWritten: 1 }, 1e9])(
    "whose write returns %o confirms nothing",
    async (count) => {
      const { store, files, expectNothingLost } = await filled();
      for (const name of ["write", "writeDurably", "writeDurablyNow"]) files[name] = () => count;
      await expect(store.append({ entries: entriesOf(10, 10), sync: true })).rejects.toThrow(
        "of the vfs returned",
      );
      await expectNothingLost();
    },
  );

  it.each<[string, unknown]>([
    ["read", undefined],
    ["read", { bytesRead: 1 }],
    ["read", 0],
    ["size", undefined],
    ["size", 0],
  ])("whose %s returns %o does not shorten the log", async (method, result) => {
    const { store, files, open, expectNothingLost } = await filled();
    await store.close();
    files[method] = () => result;
    await expect(open()).rejects.toThrow(
      result === 0 ? RaftStoreError : `${method} of the vfs returned`,
    );
    await expectNothingLost();
  });
});

it.each<() => unknown>([bug, () => Promise.resolve().then(bug)])(
  "an error of onDiskFull is a warning",
  async (onDiskFull) => {
    const warned = new Promise((resolve) => {
      vi.spyOn(process, "emitWarning").mockImplementation(resolve);
    });
    resolveOptions({ directory: "/raft", onDiskFull }).onDiskFull(
      new RaftStoreError("disk-full", ""),
    );
    expect(String(await warned)).toContain("onDiskFull threw Error: bug");
  },
);
