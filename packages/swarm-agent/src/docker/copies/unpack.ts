import { lstatSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { type CopyStage, type Labels, TaskAccessError } from "@waggle/swarm-state";
import { type Progress, TAR_BLOCK_BYTES } from "@waggle/swarm-state/internal";
import { runProgram } from "../../internal/system.ts";
import { unpackFolder } from "../volumes/tar.ts";
import type { Manifest } from "./manifest.ts";
import type { Entry } from "./records.ts";
import type { Store } from "./store.ts";

/** The types of tar, by those of `find`. */
const TYPES: Readonly<Record<string, string>> = {
  f: "0",
  hard: "1",
  l: "2",
  c: "3",
  b: "4",
  d: "5",
  p: "6",
};

/** A folder that is ready to become a stage. */
export interface Unpacked extends CopyStage {
  readonly labels: Labels;
  readonly folder: string;
}

/**
 * Builds the folders of a store's volumes, inside the store. Their files are hard links to the store's.
 * GNU tar and cp do the work, because Node can set no extended attributes or exact times, and can make no pipes or devices.
 */
export async function unpackStore(
  store: Store,
  stages: readonly CopyStage[],
  progress: Progress,
): Promise<Unpacked[]> {
  const { summary, damage, note } = (await store.inspect()) ?? {};
  if (summary === undefined) throw new TaskAccessError("not-found", "it has no copy");
  if (!summary.isWhole)
    throw new TaskAccessError(
      "failed",
      "the files changed while they were copied. Stop what writes to them",
    );
  const isRepeated = stages.some(({ moveId }) => note?.moveIds?.includes(moveId));
  // Tasks may have written to the files that another move has unpacked.
  if (damage !== undefined || (note !== undefined && !isRepeated)) await store.verify(summary);
  await store.note({ id: summary.id, moveIds: stages.map(({ moveId }) => moveId) });
  const scratch = join(store.folder, "unpacked");
  rmSync(scratch, { recursive: true, force: true });
  const archive = archiveOf(await store.manifest(summary.id), progress);
  const [warning] = await unpackFolder(store.folder, Readable.from(archive, { objectMode: false }));
  if (warning !== undefined)
    throw new TaskAccessError("failed", `the copy would differ from the original: ${warning}`);
  if (summary.files > 0) {
    const folders = [`${scratch}/files/.`, join(store.folder, "data")];
    await runProgram("cp", [
      "-R",
      "--attributes-only",
      "--preserve=mode,ownership,timestamps,xattr",
      ...folders,
    ]);
  }
  await runProgram("rm", ["-rf", `${scratch}/files`]);
  return stages.map((stage) => {
    const volume = summary.volumes.find(({ name }) => name === stage.name);
    const folder = join(scratch, "volumes", stage.name);
    if (volume === undefined || !lstatSync(folder).isDirectory())
      throw new TaskAccessError("not-found", `its copy has no volume ${stage.name}`);
    return { ...stage, labels: volume.labels, folder };
  });
}

/** Headers without data. Each content gets an empty file with its attributes, since tar sets none for a hard link. */
function* archiveOf({ entries }: Manifest, progress: Progress): Generator<Buffer> {
  const described = new Set<number>();
  for (const [path, entry] of entries) {
    const { file } = entry;
    if (file !== undefined && !described.has(file)) {
      described.add(file);
      yield headerOf(`unpacked/files/${file.toFixed()}`, entry);
    }
    const link = { kind: "hard", target: `data/${file?.toFixed()}`, attributes: [] };
    yield headerOf(`unpacked/volumes/${path}`, file === undefined ? entry : { ...entry, ...link });
    progress();
  }
  yield Buffer.alloc(2 * TAR_BLOCK_BYTES);
}

/** An extended header, and the header that it describes. `tar-stream` can write only UTF-8. */
function headerOf(path: string, entry: Entry): Buffer {
  const { kind, mode, uid, gid, mtime, target: linkpath, device = 0, attributes = [] } = entry;
  const records = [
    ...Object.entries({ path, uid, gid, mtime, ...(linkpath && { linkpath }) }),
    ...attributes,
  ]
    .map(([key, value]) => {
      const text = ` ${key}=${value}\n`;
      return `${text.length + String(text.length + String(text.length).length).length}${text}`;
    })
    .join("");
  // As Linux splits the number of a device.
  const [major, minor] = [(device >>> 8) & 0xfff, (device & 0xff) | ((device >>> 12) & 0xfff00)];
  const padded = records.padEnd(
    Math.ceil(records.length / TAR_BLOCK_BYTES) * TAR_BLOCK_BYTES,
    "\0",
  );
  return Buffer.concat([
    blockOf("x", { 124: records.length }),
    Buffer.from(padded, "latin1"),
    blockOf(TYPES[kind] ?? "0", { 100: mode, 329: major, 337: minor }),
  ]);
}

/** @param numbers - By the offset of their field. */
function blockOf(type: string, numbers: Readonly<Record<number, number>>): Buffer {
  const block = Buffer.alloc(TAR_BLOCK_BYTES);
  const write = (at: number, number: number) =>
    block.write(number.toString(8).padStart(7, "0"), at);
  for (const [at, number] of Object.entries({ 100: 0, 108: 0, 116: 0, 124: 0, 136: 0, ...numbers }))
    write(Number(at), number);
  // The checksum counts its own field as spaces.
  block.write(`        ${type}`, 148);
  block.write("ustar\x0000", 257);
  write(
    148,
    block.reduce((sum, byte) => sum + byte, 0),
  );
  return block;
}
