import { expect, it, onTestFinished } from "vitest";
import { createNodeVfs, openFileStore, type Vfs, type VfsFile } from "../../../src/file/index.ts";
import { entriesOf, entryAt, assertRejects } from "../../../src/testing/case.ts";
import { failedSync } from "../../../src/file/vfs/vfs.ts";
import { UNWRITTEN_BYTES_MAX } from "../../../src/limits.ts";
import { SystemError } from "../../../src/testing/system-error.ts";
import { reopenedHolds, withDirectory } from "../../directory.ts";

/** This machine's files, with other calls on the spot. */
function withCalls(calls: (file: VfsFile) => Partial<VfsFile>): Vfs {
  const vfs = createNodeVfs();
  const open = async (path: string, mode: "read" | "update" | "create") => {
    const file = await vfs.open(path, mode);
    return { ...file, ...calls(file) };
  };
  return { ...vfs, open };
}

function fail(code: string): never {
  throw new SystemError(code, "injected", "");
}

it("writes in the background what a blocking call could not write", () =>
  withDirectory(async (directory) => {
    let calls = 0;
    const vfs = withCalls((file) => ({
      writeDurablyNow: (data, position) => {
        calls += 1;
        if (calls % 3 === 0) fail("ENOSPC");
        const taken = calls % 3 === 1 ? data.byteLength : data.byteLength / 2;
        return file.writeDurablyNow?.(data.subarray(0, taken), position) ?? 0;
      },
    }));
    const store = await openFileStore({ directory, vfs, diskCalls: "blocking" });
    for (const entry of entriesOf(1, 20)) await store.append({ entries: [entry], sync: true });
    expect(calls).toBeGreaterThanOrEqual(20);
    await store.close();
    await reopenedHolds(directory, entriesOf(1, 20));
  }));

it("continues a partial write in the background", () =>
  withDirectory(async (directory) => {
    let calls = 0;
    const vfs = withCalls((file) => ({
      writeDurably: (data, position) => {
        calls += 1;
        return file.writeDurably(data.subarray(0, Math.ceil(data.byteLength / 2)), position);
      },
    }));
    const store = await openFileStore({ directory, vfs, diskCalls: "background" });
    for (const entry of entriesOf(1, 5)) await store.append({ entries: [entry], sync: true });
    expect(calls).toBeGreaterThan(5);
    await store.close();
    await reopenedHolds(directory, entriesOf(1, 5));
  }));

it("continues after a full disk, with blocking and with background calls", () =>
  withDirectory(async (directory) => {
    let full = false;
    const vfs = withCalls((file) => ({
      writeDurablyNow: (data, position) =>
        full ? fail("ENOSPC") : (file.writeDurablyNow?.(data, position) ?? 0),
      writeDurably: async (data, position) => {
        const isRefused = full;
        // What takes the refused record back fits.
        full = false;
        const written = await file.writeDurably(data, position);
        return isRefused ? fail("ENOSPC") : written;
      },
    }));
    const store = await openFileStore({ directory, vfs, diskCalls: "blocking" });
    await store.append({ entries: [entryAt(1)], sync: true });
    await store.append({ entries: [entryAt(2)], sync: false });
    full = true;
    await assertRejects("disk-full", store.append({ entries: [entryAt(3)], sync: true }));
    await store.append({ entries: [entryAt(3, 2)], sync: true });
    await store.close();
    await reopenedHolds(directory, [entryAt(1), entryAt(2), entryAt(3, 2)]);
  }));

it("fails permanently after a sync that failed at once", () =>
  withDirectory(async (directory) => {
    let failing = false;
    const vfs = withCalls((file) => ({
      writeDurablyNow: (data, position) =>
        failing ? failedSync("injected") : (file.writeDurablyNow?.(data, position) ?? 0),
    }));
    const store = await openFileStore({ directory, vfs, diskCalls: "blocking" });
    await store.append({ entries: [entryAt(1)], sync: true });
    failing = true;
    const calls = [2, 3].map((index) => store.append({ entries: [entryAt(index)], sync: true }));
    for (const call of calls) await assertRejects("failed", call);
    failing = false;
    await assertRejects("failed", store.append({ entries: [entryAt(2)], sync: true }));
    await store.close();
  }));

it("buffers records without sync until the next synced record or a size limit", () =>
  withDirectory(async (directory) => {
    let writes = 0;
    const vfs = withCalls((file) => ({
      writeDurably: (data, position) => ((writes += 1), file.writeDurably(data, position)),
    }));
    const options = { directory, vfs, diskCalls: "background", idleMarkMs: 0 } as const;
    const store = await openFileStore(options);
    for (const entry of entriesOf(1, 9)) await store.append({ entries: [entry], sync: false });
    expect(writes).toBe(0);
    await store.append({ entries: [entryAt(10)], sync: true });
    expect(writes).toBe(1);
    const large = { ...entryAt(11), data: new Uint8Array(UNWRITTEN_BYTES_MAX) };
    await store.append({ entries: [large], sync: false });
    expect(writes).toBe(2);
    await store.close();
    await reopenedHolds(directory, [...entriesOf(1, 10), large]);
  }));

// V8 keeps 8 GiB of addresses free around each.
it("uses one aligned buffer for all segments", () =>
  withDirectory(async (directory) => {
    const wasm = Reflect.get(globalThis, "WebAssembly") as { Memory: new (size: object) => object };
    const { Memory } = wasm;
    let memories = 0;
    wasm.Memory = class extends Memory {
      constructor(size: object) {
        super(size);
        memories += 1;
      }
    };
    onTestFinished(() => void (wasm.Memory = Memory));
    const store = await openFileStore({ directory, segmentBytes: 4_096 });
    for (const entry of entriesOf(1, 300)) await store.append({ entries: [entry], sync: true });
    expect(memories).toBe(1);
    await store.close();
    await reopenedHolds(directory, entriesOf(1, 300));
  }));
