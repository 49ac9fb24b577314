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
  const items = await listScrubItems(store, chain, progress);
  let done = position.done < items.length ? position.done : 0;
  let bytes = 0;
  for (const item of items.slice(done)) {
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

async function listScrubItems(
  store: CopyStore,
  chain: DeltaChain,
  progress: Progress,
): Promise<ScrubItem[]> {
  const copy = await store.inspect();
  // The next copy sends everything anyway.
  if (copy === undefined || copy.damage !== undefined) return [];
  const { id } = copy.summary;
  const manifest = await store.manifest(id);
  const contents = Array.from(manifest.files.values(), (content): ScrubItem => ({
    bytes: content.size,
    check: () => store.verifyContent(id, manifest, content),
  }));
  const deltas = (await chain.links()).map((link): ScrubItem => ({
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
  return [...contents, ...deltas];
}

function parsePosition(text: string): ScrubPosition {
  try {
    return JSON.parse(text) as ScrubPosition;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return { done: 0, atMs: 0, restMs: 0 };
  }
}
