import { rename, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Progress } from "@waggle/swarm-state/internal";
import { syncEntries } from "../../../system/files.ts";
import type { CopySummary, Manifest, ManifestChange } from "../manifest.ts";
import { createFreeSpaceGuard } from "../free-space-guard.ts";
import { StoreIndex } from "../store-index.ts";
import { DeltaChain, type DeltaLink } from "./delta-chain.ts";
import { readDeltaMetadata, writeDelta } from "./delta.ts";
import { keptPoints } from "./retention.ts";
import { mergeLinks, rewind } from "./rewind.ts";

/** Temporary name of a merged delta until it is synced. */
const MERGED_FILE = "merged";

/**
 * Removes the points of a copy store that are too old, or too close to another one. It can be
 * interrupted at any step.
 */
export async function prunePoints(
  storeFolder: string,
  { latest, keepMs }: { readonly latest: CopySummary; readonly keepMs: number },
  progress: Progress,
): Promise<void> {
  const chain = new DeltaChain(storeFolder);
  const links = await chain.links();
  const summaries = links.map(({ summary }) => summary);
  const kept = new Set(keptPoints(latest, summaries, keepMs));
  // Each span leads from one kept point back to the next.
  const spans: DeltaLink[][] = [];
  let rest: DeltaLink[] = [];
  for (const link of links) {
    rest.push(link);
    if (!kept.has(link.summary)) continue;
    spans.push(rest);
    rest = [];
  }
  for (const { path } of rest) await rm(path);
  const lastToMerge = spans.findLastIndex((span) => span.length > 1);
  try {
    await mergeSpans(storeFolder, latest, spans.slice(0, lastToMerge + 1), progress);
  } finally {
    await rm(join(chain.folder, MERGED_FILE), { force: true });
  }
  await chain.removeOrphans();
}

async function mergeSpans(
  storeFolder: string,
  latest: CopySummary,
  spans: readonly (readonly DeltaLink[])[],
  progress: Progress,
): Promise<void> {
  if (spans.length === 0) return;
  const chain = new DeltaChain(storeFolder);
  const merged = join(chain.folder, MERGED_FILE);
  const manifest = await affectedManifest(storeFolder, latest, spans.flat(), progress);
  let unread: DeltaLink[] = [];
  for (const span of spans) {
    const [first, last] = [span[0], span.at(-1)];
    const marks = await Promise.all(span.map((link) => chain.isDamaged(link)));
    if (first === undefined || last === undefined || first === last || marks.includes(true)) {
      unread.push(...span);
      continue;
    }
    await rewind(manifest, unread, progress);
    unread = [];
    const delta = { ...(await mergeLinks(manifest, span, progress)), summary: last.summary };
    await rm(merged, { force: true });
    await writeDelta(merged, delta, createFreeSpaceGuard(chain.folder, { isTemporary: true }));
    await syncEntries(merged);
    // This orphans the other deltas of the span.
    await rename(merged, first.path);
    await syncEntries(chain.folder);
  }
}

/** The part of the latest manifest that these deltas change, or take blocks from. */
async function affectedManifest(
  storeFolder: string,
  latest: CopySummary,
  links: readonly DeltaLink[],
  progress: Progress,
): Promise<Manifest> {
  const changes = new Map<string | number, ManifestChange>();
  for (const { path } of links) {
    const { files, entries } = await readDeltaMetadata(path);
    for (const change of entries) changes.set(change.path, change);
    const named = entries.map(({ entry }) => entry?.file);
    for (const file of [...named, ...files.flatMap(({ file, from }) => [file, from])]) {
      if (file !== undefined) changes.set(file, { type: "unused", file });
    }
    progress();
  }
  using index = await StoreIndex.open(storeFolder, latest, progress);
  return index.partFor(changes.values());
}
