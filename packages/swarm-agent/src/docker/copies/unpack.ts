import { appendFileSync, lstatSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import {
  type CopyStage,
  type Labels,
  TaskAccessError,
  type UnpackOptions,
} from "@waggle/swarm-state";
import { type Progress, TAR_BLOCK_BYTES } from "@waggle/swarm-state/internal";
import { isSystemError, textOf } from "../../errors.ts";
import { pathExistsSync } from "../../system/files.ts";
import { unpackFolder } from "../volumes/tar.ts";
import { applyMetadata } from "./attributes.ts";
import { changedBlocks } from "./blocks.ts";
import { writeInto } from "./file-writer.ts";
import { HeldCopy } from "./held-copy.ts";
import type { Manifest, CopySummary } from "./manifest.ts";
import { writeCopyStatus } from "./copy-status.ts";
import { DeltaChain } from "./points/delta-chain.ts";
import type { CopyEntry } from "./records.ts";
import { isDiskFull, createFreeSpaceGuard } from "./free-space-guard.ts";
import type { CopyStore } from "./copy-store.ts";
import { headerOf } from "./tar-headers.ts";

/** The folder inside the store that gets a folder for each volume. */
const VOLUMES_FOLDER = "unpacked/volumes";
/** Copies of the data files, if the store has earlier points. */
const OWN_CONTENTS_FOLDER = "unpacked/data";

/** Headers that go to tar in one write. */
const HEADERS_AT_ONCE = 64;

/** An unpacked folder, ready to be moved into a staging volume. */
export interface UnpackedVolume extends CopyStage {
  readonly labels: Labels;
  readonly folder: string;
}

/**
 * Rebuilds the directory trees of a copy store's volumes inside the store, where they stay until it
 * is next opened. Their files are hard links to the store's data files, or to duplicates if
 * recovery points depend on those. GNU tar creates the entries, because it follows no link
 * of the copy, and can make pipes and devices.
 */
export async function unpackStore(
  store: CopyStore,
  stages: readonly CopyStage[],
  progress: Progress,
  { check }: UnpackOptions = {},
): Promise<UnpackedVolume[]> {
  const summary = await requireIntactCopy(store, stages, check);
  const manifest = await store.manifest(summary.id);
  // Tasks may write to the data files from now on.
  HeldCopy.dropAll(store.folder);
  const keepsPoints = summary.storeMs !== undefined;
  const hasOwnFiles = keepsPoints && (await copyContents(store, manifest, { check, progress }));
  const contents = hasOwnFiles ? OWN_CONTENTS_FOLDER : "data";
  if (!hasOwnFiles) {
    await writeCopyStatus(store.folder, {
      id: summary.id,
      moveIds: stages.map(({ moveId }) => moveId),
    });
  }
  if (check === "none") createMissing(join(store.folder, contents), manifest);
  await createEntries(store.folder, archiveOf(manifest, contents, progress));
  applyFileMetadata(join(store.folder, contents), manifest, progress);
  rmSync(join(store.folder, OWN_CONTENTS_FOLDER), { recursive: true, force: true });
  return stages.map(({ into, ...stage }) => {
    const volume = summary.volumes.find(({ name }) => name === stage.name);
    const folder = join(store.folder, VOLUMES_FOLDER, stage.name);
    if (volume === undefined || !lstatSync(folder).isDirectory()) {
      throw new TaskAccessError("not-found", `its copy has no volume ${stage.name}`);
    }
    return {
      ...stage,
      name: into?.name ?? stage.name,
      labels: into?.labels ?? volume.labels,
      folder,
    };
  });
}

/**
 * @throws TaskAccessError unless the store has a consistent copy, whose files have not changed
 *   since.
 */
async function requireIntactCopy(
  store: CopyStore,
  stages: readonly CopyStage[],
  check: UnpackOptions["check"],
): Promise<CopySummary> {
  const copy = await store.inspect({ looksAtFiles: true });
  if (copy === undefined) throw new TaskAccessError("not-found", "it has no copy");
  const { summary, damage, note: status } = copy;
  if (!summary.isWhole) {
    throw new TaskAccessError(
      "failed",
      "the files changed while they were copied. Stop what writes to them",
    );
  }
  const isSameMoveAgain = stages.some(({ moveId }) => status?.moveIds?.includes(moveId));
  // Tasks may have written to the files that another move has unpacked.
  const wasUsedByOtherMove = status !== undefined && !isSameMoveAgain;
  const isSuspect = damage !== undefined || wasUsedByOtherMove;
  if (check === "all" || (check === undefined && isSuspect)) await store.verify(summary);
  return summary;
}

/**
 * Duplicates the data files, because recovery points depend on them and a task must not modify
 * them. If disk space is short, drops the recovery points instead, because the service must run.
 * Resolves to whether it duplicated them.
 */
async function copyContents(
  { folder }: CopyStore,
  { files }: Manifest,
  { check, progress }: UnpackOptions & { readonly progress: Progress },
): Promise<boolean> {
  const chain = new DeltaChain(folder);
  const copies = join(folder, OWN_CONTENTS_FOLDER);
  const reserveSpace = createFreeSpaceGuard(folder, { isTemporary: false });
  try {
    mkdirSync(copies, { recursive: true });
    for (const { file } of files.values()) {
      const path = join(folder, "data", String(file));
      if (check === "none" && !pathExistsSync(path)) continue;
      for (const change of changedBlocks(path, { file, hashes: "" })) {
        progress();
        if (change.type === "blocks") await reserveSpace(change.data.length);
        if (change.type === "blocks" || change.type === "file") writeInto(copies, change);
      }
    }
    return true;
  } catch (error) {
    if (!isDiskFull(error)) throw error;
    rmSync(copies, { recursive: true, force: true });
    for (const { path } of await chain.links()) rmSync(path);
    await chain.recordEviction();
    return false;
  }
}

/** Creates empty files in place of missing ones, for a user who accepts a damaged copy. */
function createMissing(folder: string, { files }: Manifest): void {
  mkdirSync(folder, { recursive: true });
  for (const { file } of files.values()) appendFileSync(join(folder, String(file)), "");
}

async function createEntries(storeFolder: string, headers: Iterable<Buffer>): Promise<void> {
  const archive = Readable.from(headers, { objectMode: false });
  const [warning] = await unpackFolder(storeFolder, archive);
  if (warning !== undefined) throw wouldDiffer(warning);
}

/** Tar sets no metadata on hard links. */
function applyFileMetadata(folder: string, { entries }: Manifest, progress: Progress): void {
  for (const entry of entries.values()) {
    progress();
    try {
      if (entry.file !== undefined) applyMetadata(join(folder, entry.file.toFixed()), entry);
    } catch (error) {
      throw isSystemError(error) && !isDiskFull(error) ? wouldDiffer(textOf(error)) : error;
    }
  }
}

function wouldDiffer(reason: string): TaskAccessError {
  return new TaskAccessError("failed", `the copy would differ from the original: ${reason}`);
}

/**
 * An archive that has only headers. Each file is a hard link to its content, in the folder
 * `contents` of the store.
 */
function* archiveOf(
  { entries }: Manifest,
  contents: string,
  progress: Progress,
): Generator<Buffer> {
  const headers: Buffer[] = [];
  for (const [path, entry] of entries) {
    const { file } = entry;
    const inVolume =
      file === undefined ? entry : asHardLink(entry, `${contents}/${file.toFixed()}`);
    headers.push(headerOf(`${VOLUMES_FOLDER}/${path}`, inVolume));
    if (headers.length >= HEADERS_AT_ONCE) yield Buffer.concat(headers.splice(0));
    progress();
  }
  const endOfArchive = Buffer.alloc(2 * TAR_BLOCK_BYTES);
  yield Buffer.concat([...headers, endOfArchive]);
}

function asHardLink(entry: CopyEntry, target: string): CopyEntry {
  return { ...entry, kind: "hard", target, attributes: [] };
}
