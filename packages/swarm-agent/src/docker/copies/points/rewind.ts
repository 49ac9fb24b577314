// Applies a copy store's reverse deltas, to read a recovery point or to merge several deltas into
// one.
import { join } from "node:path";
import { TaskAccessError } from "@waggle/swarm-state";
import type { PointRequest } from "@waggle/swarm-state";
import type { Progress } from "@waggle/swarm-state/internal";
import { textOf } from "../../../errors.ts";
import { DigestBuilder, storedBlocks, withoutZeros } from "../blocks.ts";
import { type Manifest, readSummary, type CopySummary } from "../manifest.ts";
import type { BlocksRecord, CopyRecord } from "../records.ts";
import { StoreIndex } from "../store-index.ts";
import { DeltaChain, type DeltaLink, pointIdOf } from "./delta-chain.ts";
import { type Delta, reverseEntryChanges, readBlocks, readDeltaMetadata } from "./delta.ts";
import { BlockTracer } from "./block-tracer.ts";

/** Yields one volume of a recovery point as the records of a full copy. @throws TaskAccessError */
export async function* changesOfPoint(
  storeFolder: string,
  { pointId, name }: Omit<PointRequest, "storeId">,
  progress: Progress,
): AsyncGenerator<CopyRecord> {
  const { summary, links } = await findPoint(storeFolder, pointId);
  const volumes = summary.volumes.filter((volume) => volume.name === name);
  if (volumes.length === 0) {
    throw new TaskAccessError("not-found", `the point ${pointId} has no volume ${name}`);
  }
  yield { type: "head", id: summary.id, base: "", volumes };
  try {
    const manifest = await StoreIndex.readAll(storeFolder);
    await rewind(manifest, links, progress);
    manifest.keepOnly(name);
    yield* checkedContents(manifest, readPointBlocks(manifest, links, storeFolder), progress);
    for (const [path, entry] of manifest.entries) yield { type: "entry", path, entry };
  } catch (cause) {
    // This throws if the job was interrupted, which is no damage.
    progress();
    const message = `the point ${pointId} is damaged: ${textOf(cause)}`;
    throw new TaskAccessError("failed", message, { cause, reason: "damaged" });
  }
  yield { type: "end", isWhole: summary.isWhole, afterMs: 0, pauseMs: 0 };
}

/**
 * Merges `links` into one reverse delta. `later` is the manifest at their newer end, and is rewound
 * in place.
 */
export async function mergeLinks(
  later: Manifest,
  links: readonly DeltaLink[],
  progress: Progress,
): Promise<Omit<Delta, "summary">> {
  const start = later.clone();
  await rewind(later, links, progress);
  const contents = [...later.files.values()];
  const outline = new BlockTracer(contents);
  for (const { path } of links.toReversed()) outline.advance((await readDeltaMetadata(path)).files);
  async function* blocks(): AsyncGenerator<BlocksRecord> {
    for await (const run of savedBlocks(new BlockTracer(contents), links)) {
      progress();
      yield run;
    }
  }
  return {
    files: outline.differences(),
    entries: reverseEntryChanges(later, start),
    blocks: blocks(),
  };
}

/** Changes a manifest to that of the point at the end of `links`, which are latest first. */
export async function rewind(
  manifest: Manifest,
  links: readonly DeltaLink[],
  progress: Progress,
): Promise<void> {
  for (const { path } of links) {
    const { files, entries } = await readDeltaMetadata(path);
    for (const { type, file, size, digest } of files) manifest.apply({ type, file, size, digest });
    for (const entry of entries) manifest.apply(entry);
    progress();
  }
  manifest.forgetUnusedContents();
}

async function findPoint(
  storeFolder: string,
  pointId: string,
): Promise<{ readonly summary: CopySummary; readonly links: readonly DeltaLink[] }> {
  const latest = await readSummary(join(storeFolder, "manifest"));
  if (latest !== undefined && pointIdOf(latest) === pointId) return { summary: latest, links: [] };
  const links = await new DeltaChain(storeFolder).links();
  const found = links.find(({ summary }) => pointIdOf(summary) === pointId);
  if (found === undefined) {
    throw new TaskAccessError("not-found", `the point ${pointId} is no longer kept`);
  }
  return { summary: found.summary, links: links.slice(0, links.indexOf(found) + 1) };
}

async function* savedBlocks(
  traces: BlockTracer,
  links: readonly DeltaLink[],
): AsyncGenerator<BlocksRecord> {
  for (const { path } of links.toReversed()) {
    for await (const run of readBlocks(path)) yield* traces.take(run);
    traces.advance((await readDeltaMetadata(path)).files);
  }
}

/** Each block of the manifest's data files, at most once. */
async function* readPointBlocks(
  { files }: Manifest,
  links: readonly DeltaLink[],
  storeFolder: string,
): AsyncGenerator<BlocksRecord> {
  const traces = new BlockTracer(files.values());
  yield* savedBlocks(traces, links);
  for (const file of traces.openContents()) {
    for (const run of storedBlocks(join(storeFolder, "data", String(file)), file)) {
      yield* traces.take(run);
    }
  }
}

/**
 * Passes the blocks on, but no zeros, so that they stay holes.
 * @throws Error if a data file does not have its digest.
 */
async function* checkedContents(
  manifest: Manifest,
  blocks: AsyncIterable<BlocksRecord>,
  progress: Progress,
): AsyncGenerator<CopyRecord> {
  const checks = new Map<number, DigestBuilder>();
  for (const { file, size } of manifest.files.values()) checks.set(file, new DigestBuilder(size));
  for await (const run of blocks) {
    progress();
    checks.get(run.file)?.add(run);
    yield* withoutZeros(run);
    yield { type: "busy" };
  }
  for (const content of manifest.files.values()) {
    if (checks.get(content.file)?.digest() !== content.digest) {
      throw new Error(`${manifest.nameOf(content.file)} differs from the original`);
    }
    yield content;
  }
}
