import { join } from "node:path";
import { Readable } from "node:stream";
import { finished } from "node:stream/promises";
import type { Progress } from "@waggle/swarm-state/internal";
import { readText, writeFileAtomically } from "../../system/files.ts";
import { HeldCopy } from "./held-copy.ts";
import { CHECK_FILE_BYTES_MIN } from "./limits.ts";
import { DeltaChain } from "./points/delta-chain.ts";
import { checkedFrames } from "./points/delta.ts";
import { isDamage } from "./records.ts";
import { ignoreDiskFull, createFreeSpaceGuard } from "./free-space-guard.ts";
import type { CopyStore } from "./copy-store.ts";

/** Average read rate of a copy store scrub: 86 GB a day. */
const CHECK_BYTES_PER_SECOND = 1_000_000;
/** One scrub run starts no new file after this many bytes. */
const CHECK_PART_BYTES = 60_000_000;

/**
 * The progress of a copy store's scrub (integrity check). It is only a hint: if it is lost, the
 * scrub restarts.
 */
interface ScrubPosition {
  /**
   * The number of files that are done. Copies add and remove some meanwhile, so a round can miss
   * one.
   */
  readonly done: number;
  readonly atMs: number;
  readonly restMs: number;
}

/** A data file or delta to verify. `check` records any corruption in the store. */
interface ScrubItem {
  readonly bytes: number;
  check(): Promise<void>;
}

/**
 * Verifies the next part of a copy store; implements `VolumePoints.check`. It reads whole files,
 * and then stays idle long enough to keep the average read rate low.
 */
export async function scrubStore(store: CopyStore, progress: Progress): Promise<void> {
  const chain = new DeltaChain(store.folder);
  const reclaimSpace = async (bytes: number): Promise<boolean> =>
    HeldCopy.dropAll(store.folder) || chain.reclaimSpace(bytes);
  await createFreeSpaceGuard(store.folder, { isTemporary: false, reclaimSpace })(1).catch(
    ignoreDiskFull,
  );

  const file = join(store.folder, "checked");
  const position = parsePosition(await readText(file));
  // Compare the absolute difference, because the clock can jump back.
  if (Math.abs(Date.now() - position.atMs) < position.restMs) return;
  const { first, items } = await nextScrubItems(store, position.done, progress);
  let [done, bytes] = [first, 0];
  for (const item of items) {
    if (bytes >= CHECK_PART_BYTES) break;
    await item.check();
    bytes += Math.max(item.bytes, CHECK_FILE_BYTES_MIN);
    done++;
  }
  const next: ScrubPosition = {
    done,
    atMs: Date.now(),
    restMs: (bytes / CHECK_BYTES_PER_SECOND) * 1e3,
  };
  await writeFileAtomically(file, JSON.stringify(next));
}

/** Enough items for one run, after the first `done`, or from the start if no more are left. */
async function nextScrubItems(
  store: CopyStore,
  done: number,
  progress: Progress,
): Promise<{ readonly first: number; readonly items: ScrubItem[] }> {
  const copy = await store.inspect();
  // The next copy sends everything anyway.
  if (copy === undefined || copy.damage !== undefined) return { first: 0, items: [] };
  const { id, files } = copy.summary;
  const chain = new DeltaChain(store.folder);
  const links = await chain.links();
  const first = done < files + links.length ? done : 0;
  const count = Math.ceil(CHECK_PART_BYTES / CHECK_FILE_BYTES_MIN);
  using index = await store.openIndex(copy.summary);
  const contents = index.filesFrom(first, count).map((content): ScrubItem => ({
    bytes: content.size,
    check: () => store.verifyContent(id, content),
  }));
  const deltas = links.slice(Math.max(0, first - files)).map((link): ScrubItem => ({
    bytes: link.bytes,
    check: async () => {
      const frames = Readable.from(checkedFrames(link.path)).resume();
      await finished(frames).catch((error: unknown) => {
        if (!isDamage(error)) throw error;
        return chain.markDamaged(link);
      });
      progress();
    },
  }));
  return { first, items: [...contents, ...deltas] };
}

function parsePosition(text: string): ScrubPosition {
  try {
    return JSON.parse(text) as ScrubPosition;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return { done: 0, atMs: 0, restMs: 0 };
  }
}
