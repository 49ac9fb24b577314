import { closeSync } from "node:fs";
import { mkdir, realpath, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import type { CopyBarrier, CopyRequest, UnpackOptions } from "@waggle/swarm-state";
import { Readable } from "node:stream";
import { onTestFinished } from "vitest";
import type { WatchState } from "../../src/docker/copies/change-watch.ts";
import { HeldCopy } from "../../src/docker/copies/held-copy.ts";
import { packHeldCopy } from "../../src/docker/copies/pack.ts";
import { unpackFolder } from "../../src/docker/volumes/tar.ts";
import { scrubStore } from "../../src/docker/copies/scrub.ts";
import { DeltaChain } from "../../src/docker/copies/points/delta-chain.ts";
import { changesOfPoint } from "../../src/docker/copies/points/rewind.ts";
import {
  type CopyRecord,
  encodeWireRecords,
  decodeWireRecords,
} from "../../src/docker/copies/records.ts";
import { streamChanges } from "../../src/docker/copies/sender.ts";
import { CopyStore } from "../../src/docker/copies/copy-store.ts";
import { unpackStore } from "../../src/docker/copies/unpack.ts";
import { run } from "./file-kinds.ts";
import { testFolder } from "./folder.ts";

// As in the thread that copies, which would else print that `node:ffi` is experimental.
process.removeAllListeners("warning");

const ignoreProgress = (): void => undefined;

export interface CopyOptions extends Pick<CopyRequest, "origin" | "moment" | "mustPause"> {
  readonly maxPauseMs?: number;
  readonly isThorough?: boolean;
  readonly isTemporary?: boolean;
  readonly holdsUpgrade?: boolean;
  readonly isRunning?: boolean;
  readonly identity?: string;
  /** Runs when a record leaves the sender. */
  readonly onRecord?: (change: CopyRecord) => void;
  readonly onPause?: () => void;
  readonly onResume?: () => void;
  readonly onBarrier?: (barrier: CopyBarrier) => unknown;
  /** Whether the pause ends at its limit. */
  readonly isLate?: boolean;
  readonly keepMs?: number;
  readonly nowMs?: number;
  readonly askedAtNs?: bigint;
  readonly name?: string;
  readonly restored?: readonly string[];
  /** Runs at each step of the store. */
  readonly onStep?: () => void;
  /** Runs at each step of the sender. */
  readonly onSenderStep?: () => void;
}

/** All that a user can see of a folder. */
export function describeFolder(folder: string): string {
  const names = "find . -type f -printf '%p %m %n %T@\\n' -o -printf '%p %y %m %l %T@\\n' | sort";
  return run(folder, "sh", "-c", `${names}; find . -type f -exec cksum {} + | sort`);
}

/** The volumes `a` and `b`, and a store for them, in plain folders. */
export async function openCopies(parent?: string) {
  const root = parent ?? (await realpath(await testFolder()));
  const [a, b, store] = [join(root, "a"), join(root, "b"), join(root, "store")];
  await Promise.all([mkdir(a), mkdir(b)]);
  const inspect = async (folder = store) =>
    (await CopyStore.open(folder, () => undefined)).inspect();

  const watch: WatchState = { queues: new Int32Array(2) };
  /** Ends the watch, as a restart of the node does. */
  const restart = () => {
    for (const fd of watch.queues) if (fd !== 0) closeSync(fd);
    watch.queues.fill(0);
    watch.kept = undefined;
  };
  onTestFinished(restart);

  async function copy(options: CopyOptions = {}) {
    const {
      maxPauseMs = 60_000,
      isThorough = false,
      isTemporary = false,
      isRunning = true,
    } = options;
    const seen = { pauses: 0, blockBytes: 0, entries: 0 };
    const containers = {
      list: () => Promise.resolve(new Map([["container", isRunning]])),
      pause: () => {
        seen.pauses++;
        options.onPause?.();
        return Promise.resolve();
      },
      resume: () => {
        options.onResume?.();
        return Promise.resolve({ pauseMs: 1, hasHeld: true, wasLate: options.isLate ?? false });
      },
      waitAt: async (barrier: CopyBarrier) => {
        await options.onBarrier?.(barrier);
      },
    };
    const { identity = "", onSenderStep = ignoreProgress } = options;
    const volumes = Object.entries({ a, b }).map(([name, folder]) => ({
      name,
      folder,
      identity,
      labels: {},
    }));
    const workFolder = join(root, "work");
    const request = { ...options, volumes, workFolder, watch, maxPauseMs, isThorough };
    async function* watched(base: string): AsyncGenerator<CopyRecord> {
      for await (const change of streamChanges({ ...request, base }, containers, onSenderStep)) {
        if (change.type === "blocks") seen.blockBytes += change.data.length;
        if (change.type === "entry") seen.entries++;
        options.onRecord?.(change);
        yield change;
      }
    }
    const base = (await inspect())?.base ?? "";
    const changes = decodeWireRecords(encodeWireRecords(watched(base), { isZstd: base === "" }));
    const target = await CopyStore.open(store, () => options.onStep?.());
    return { ...(await target.receive(changes, { ...options, isTemporary, isThorough })), ...seen };
  }

  /** Resolves to a folder with both volumes. */
  async function unpack(folder = store, moveId = "move", options?: UnpackOptions) {
    const out = `${folder}-${moveId}`;
    await rm(out, { recursive: true, force: true });
    await mkdir(out);
    const stages = ["a", "b"].map((name) => ({ name, moveId, attempt: 1 }));
    const opened = await CopyStore.open(folder, () => undefined);
    for (const { name, folder: from } of await unpackStore(
      opened,
      stages,
      () => undefined,
      options,
    )) {
      await rename(from, join(out, name));
    }
    return out;
  }

  const describe = (folder = root) =>
    describeFolder(join(folder, "a")) + describeFolder(join(folder, "b"));
  /** What the store has, without a change to it. */
  async function stored(folder = store) {
    run(root, "sh", "-c", 'rm -rf twin; cp -a "$0" twin', folder);
    const out = await unpack(join(root, "twin"));
    // Its files are further links.
    await rm(join(root, "twin"), { recursive: true });
    return describe(out);
  }
  const points = async (folder = store) => (await new DeltaChain(folder).history())!.points;
  /** What a restore of the point gives. */
  async function restored(pointId: string, folder = store) {
    const [out, temporary] = [join(root, "restored"), join(root, "temporary")];
    await rm(out, { recursive: true, force: true });
    await mkdir(out);
    await CopyStore.open(folder, ignoreProgress);
    for (const name of ["a", "b"]) {
      const changes = decodeWireRecords(
        encodeWireRecords(changesOfPoint(folder, { pointId, name }, ignoreProgress)),
      );
      const target = await CopyStore.open(temporary, ignoreProgress);
      await target.receive(changes, { isTemporary: true, isThorough: true });
      const [stage] = await unpackStore(
        target,
        [{ name, moveId: "restore", attempt: 1 }],
        ignoreProgress,
      );
      await rename(stage!.folder, join(out, name));
      await rm(temporary, { recursive: true });
    }
    return describe(out);
  }
  /**
   * Holds the store's copy. The returned function unpacks its archives into a new folder, and runs
   * `between` after each of their parts.
   */
  async function hold(id = "hold") {
    const held = new HeldCopy(store, id);
    await (await CopyStore.open(store, ignoreProgress)).hold(id);
    return async (between?: () => Promise<unknown>): Promise<string> => {
      const out = join(root, "exported");
      await rm(out, { recursive: true, force: true });
      for (const name of ["a", "b"]) {
        const parts: Buffer[] = [];
        for await (const part of packHeldCopy(held, name, ignoreProgress)) {
          parts.push(part);
          await between?.();
        }
        await mkdir(join(out, name), { recursive: true });
        await unpackFolder(join(out, name), Readable.from(parts));
      }
      return out;
    };
  }
  const check = async () => scrubStore(await CopyStore.open(store, ignoreProgress), ignoreProgress);
  const sh = (script: string) => run(root, "sh", "-ec", script);
  return {
    root,
    a,
    b,
    store,
    sh,
    copy,
    inspect,
    unpack,
    describe,
    stored,
    points,
    restored,
    hold,
    check,
    restart,
    watch,
  };
}
