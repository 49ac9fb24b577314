/*
 * A backup is the object TIME-SERIES-NUMBER.backup. After its check, the leader adds the marker
 * NAME.complete or NAME.partial. So a list of the bucket shows the status without the swarm.
 */
import { mapLimited } from "@waggle/client/internal";
import type { Bucket, ObjectVersion } from "./bucket.ts";
import { decodeMarker } from "./contents.ts";
import { BucketError } from "./errors.ts";
import { BUCKET_XML_BYTES_MAX } from "./limits.ts";
import { readAtMost } from "./request.ts";

const NAME = /^(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\dZ)-([0-9a-z]+)-(\d+)\.backup$/;
const CONCURRENT_READS = 8;

export const MARKERS = ["complete", "partial"] as const;

/** A backup, as `swarm-node offsite ls` shows it. */
export interface ListedBackup {
  readonly Name: string;
  readonly Time: string;
  readonly Bytes: number;
  readonly Status: (typeof MARKERS)[number] | "unchecked";
  /** Absent, like the fingerprint, if its marker does not say. */
  readonly Volumes?: readonly { readonly Name: string; readonly Bytes: number }[] | undefined;
  readonly KeyFingerprint?: string | undefined;
  /** Why the backup exists only as an old version of its object. */
  readonly Hidden?: "deleted" | "overwritten" | undefined;
  /** That version, and the same for its marker. */
  readonly VersionID?: string | undefined;
  readonly MarkerVersionID?: string | undefined;
}

type StoredObject = Pick<ListedBackup, "Bytes" | "Hidden" | "VersionID">;

/** Lists the backups of all swarms under the prefix, newest first. */
export async function listBackups(bucket: Pick<Bucket, "list">): Promise<ListedBackup[]> {
  const objects = new Map<string, StoredObject>();
  for await (const { name, bytes } of bucket.list()) objects.set(name, { Bytes: bytes });
  return toBackups(objects);
}

/**
 * Lists the backups as they were first written, including those that were deleted or overwritten
 * since. A leader never changes an object, so a later version is somebody else's.
 */
export async function listOriginals(bucket: Pick<Bucket, "listVersions">): Promise<ListedBackup[]> {
  const firsts = new Map<string, ObjectVersion>();
  const present = new Set<string>();
  for await (const version of bucket.listVersions()) {
    const { name, atMs, isLatest } = version;
    // S3 lists the versions newest first, which decides if the times do not.
    const isLater = atMs > (firsts.get(name)?.atMs ?? Infinity);
    if (!isLater) firsts.set(name, version);
    if (isLatest) present.add(name);
  }
  const objects = new Map<string, StoredObject>();
  for (const { name, bytes: Bytes, isLatest, versionId: VersionID } of firsts.values()) {
    const Hidden = present.has(name) ? "overwritten" : "deleted";
    objects.set(name, isLatest ? { Bytes } : { Bytes, Hidden, VersionID });
  }
  return toBackups(objects);
}

function toBackups(objects: ReadonlyMap<string, StoredObject>): ListedBackup[] {
  return [...objects]
    .filter(([name]) => NAME.test(name))
    .map(([name, object]): ListedBackup => {
      const Status = MARKERS.find((marker) => objects.has(`${name}.${marker}`)) ?? "unchecked";
      const MarkerVersionID = objects.get(`${name}.${Status}`)?.VersionID;
      return {
        Name: name,
        Time: name.replace(NAME, "$1-$2-$3:$4:$5"),
        ...object,
        Status,
        ...(MarkerVersionID !== undefined && { MarkerVersionID }),
      };
    })
    .sort((a, b) => b.Name.localeCompare(a.Name, "en", { numeric: true }));
}

/** The numbers give the order within a series, because a leader's clock may have been wrong. */
export function positionOf({ Name }: ListedBackup): { series: string; number: number } {
  return { series: Name.replace(NAME, "$6"), number: Number(Name.replace(NAME, "$7")) };
}

/** Adds what the backup's marker says, if it can be read. */
export async function describeBackup(bucket: Bucket, backup: ListedBackup): Promise<ListedBackup> {
  if (backup.Status === "unchecked") return backup;
  const [name, versionId] = [`${backup.Name}.${backup.Status}`, backup.MarkerVersionID];
  try {
    const contents = decodeMarker(
      await bucket.tryOptional((brief) =>
        readAtMost(BUCKET_XML_BYTES_MAX, `read ${name}`, brief.read(name, { versionId })),
      ),
    );
    if (contents === undefined) return backup;
    const Volumes = contents.volumes.map((each) => ({ Name: each.name, Bytes: each.bytes }));
    return { ...backup, Volumes, KeyFingerprint: contents.keyFingerprint };
  } catch (error) {
    if (error instanceof BucketError) return backup;
    throw error;
  }
}

export function describeBackups(
  bucket: Bucket,
  backups: readonly ListedBackup[],
): Promise<ListedBackup[]> {
  return mapLimited(backups, CONCURRENT_READS, (backup) => describeBackup(bucket, backup));
}
