import { rename, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Progress } from "@waggle/swarm-state/internal";
import { syncEntries } from "../../../system/files.ts";
import { Manifest, type Summary } from "../manifest.ts";
import { roomIn } from "../room.ts";
import { Chain, type Link } from "./chain.ts";
import { writeDelta } from "./delta.ts";
import { keptPoints } from "./retention.ts";
import { mergeLinks, rewind } from "./rewind.ts";

/** Temporary name of a merged delta until it is synced. */
const MERGED_FILE = "merged";

/** Removes the points of a copy store that are too old, or too close to another one. It can be interrupted at any step. */
export async function thinOut(
  storeFolder: string,
  { latest, keepMs }: { readonly latest: Summary; readonly keepMs: number },
  progress: Progress,
): Promise<void> {
  const chain = new Chain(storeFolder);
  const links = await chain.links();
  const summaries = links.map(({ summary }) => summary);
  const kept = new Set(keptPoints(latest, summaries, keepMs));
  // Each span leads from one kept point back to the next.
  const spans: Link[][] = [];
  let rest: Link[] = [];
  for (const link of links) {
    rest.push(link);
    if (!kept.has(link.summary)) continue;
    spans.push(rest);
    rest = [];
  }
  for (const { path } of rest) await rm(path);
  const lastToMerge = spans.findLastIndex((span) => span.length > 1);
  try {
    await mergeSpans(storeFolder, spans.slice(0, lastToMerge + 1), progress);
  } finally {
    await rm(join(chain.folder, MERGED_FILE), { force: true });
  }
  await chain.removeLoose();
}

async function mergeSpans(
  storeFolder: string,
  spans: readonly (readonly Link[])[],
  progress: Progress,
): Promise<void> {
  if (spans.length === 0) return;
  const chain = new Chain(storeFolder);
  const merged = join(chain.folder, MERGED_FILE);
  const manifest = await Manifest.read(join(storeFolder, "manifest"));
  let unread: Link[] = [];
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
    await writeDelta(merged, delta, roomIn(chain.folder, { isTemporary: true }));
    await syncEntries(merged);
    // This orphans the other deltas of the span.
    await rename(merged, first.path);
    await syncEntries(chain.folder);
  }
}
