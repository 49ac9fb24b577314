// Records of data disks, one file per mount point. A user can delete that file to declare that the
// disk is gone for good.
import { createHash } from "node:crypto";
import { mkdir, readdir, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { at, entriesAt, textAt, tryParseJson } from "../base/json.ts";
import { PLACES_PER_DISK_MAX } from "../limits.ts";
import { ignoreMissing, readText, syncEntries, writeFileAtomically } from "../system/files.ts";
import type { DiskLocation } from "./locate.ts";

const SLUG_LENGTH_MAX = 24;

/** The state of a path or volume when its disk was last mounted. */
export interface DiskRecord extends DiskLocation {
  readonly hadFiles: boolean;
}

/** The records by host path or volume name. */
export type DiskRecords = ReadonlyMap<string, DiskRecord>;

/** The file with the records of one disk, such as `mnt-data-5f2c9a.json`. */
export function recordFileOf(folder: string, mountPoint: string): string {
  const slug = (mountPoint.match(/\w+/g) ?? []).join("-").slice(0, SLUG_LENGTH_MAX);
  const hash = createHash("sha256").update(mountPoint).digest("hex").slice(0, 6);
  return join(folder, `${slug}-${hash}.json`);
}

/** Reads the records of all disks. A damaged file counts as empty. */
export async function readRecords(folder: string): Promise<DiskRecords> {
  const names = (await readdir(folder).catch(ignoreMissing)) ?? [];
  const records = new Map<string, DiskRecord>();
  for (const name of names.filter((each) => each.endsWith(".json"))) {
    for (const [place, record] of await readDisk(join(folder, name))) records.set(place, record);
  }
  return records;
}

/** Sets or deletes the record of a location in the file of one disk. Calls must not overlap. */
export async function writeRecord(
  file: string,
  place: string,
  record: DiskRecord | undefined,
): Promise<void> {
  const records = (await readDisk(file)).filter(([other]) => other !== place);
  if (record !== undefined) records.push([place, record]);
  if (records.length === 0) return rm(file, { force: true });
  const folder = dirname(file);
  const isNew = (await mkdir(folder, { recursive: true, mode: 0o700 })) !== undefined;
  if (isNew) await syncEntries(dirname(folder));
  const places = Object.fromEntries(records.slice(-PLACES_PER_DISK_MAX));
  await writeFileAtomically(file, `${JSON.stringify({ places })}\n`);
}

async function readDisk(file: string): Promise<[string, DiskRecord][]> {
  const text = await readText(file);
  const places = entriesAt(tryParseJson(text), "places").filter(
    ([, json]) => textAt(json, "mountPoint") !== "",
  );
  return places.map(([place, json]) => [
    place,
    {
      realPath: textAt(json, "realPath"),
      mountPoint: textAt(json, "mountPoint"),
      isOnRootDisk: at(json, "isOnRootDisk") === true,
      identity: textAt(json, "identity") || undefined,
      hadFiles: at(json, "hadFiles") === true,
    },
  ]);
}
