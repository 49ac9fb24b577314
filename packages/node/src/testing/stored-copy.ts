// What a simulated copy store holds: its latest complete copy, and the recovery points before it.
import { TaskAccessError } from "@waggle/swarm-state";
import type { CopyRequest, CopyResult, StoreHistory, VolumePoint } from "@waggle/swarm-state";

export const DAMAGE = "a file differs from the original";

/** The volumes of a copy, by their names. */
export type Files = Readonly<
  Record<
    string,
    {
      readonly content: string;
      readonly identity: string;
      readonly changedAtMs?: number | undefined;
    }
  >
>;

/** The volumes of a store at one instant. */
export interface StoredPoint extends Pick<VolumePoint, "origin" | "moment"> {
  files: Files;
  id?: string | undefined;
  atMs?: number | undefined;
  name?: string | undefined;
  /** A changed byte stays unnoticed until the node reads the files. */
  damage?: "unnoticed" | "noticed" | undefined;
}

/** The whole copy of a store. */
export interface StoredFiles extends StoredPoint {
  base: string;
  /** The volumes that share their files with the store. */
  linked: Set<string>;
  /** Oldest first. Absent if the store keeps no points. They are not pruned. */
  earlier?: readonly StoredPoint[] | undefined;
  gaveUpAtMs?: number | undefined;
  /** The volumes of its first copy, which the node reports. A temporary store has none. */
  reported?: readonly string[] | undefined;
}

/** The end of the changes that a node sends. */
export interface ChangesTrailer {
  readonly files: Files;
  readonly base: string;
  readonly pauseMs: number;
  /** The copy that the changes build on. Absent if everything was sent. */
  readonly since?: string | undefined;
}

/** Oldest first. */
export function pointsOf(copy: StoredFiles): StoredPoint[] {
  return [...(copy.earlier ?? []), copy];
}

/** Empty if the next copy must send everything. */
export function baseOf(copy: StoredFiles | undefined): string {
  return copy === undefined || copy.damage === "noticed" ? "" : copy.base;
}

/** @throws TaskAccessError `not-found` */
export function fileOf({ files }: StoredPoint, name: string): Files[string] {
  const file = files[name];
  if (file === undefined) throw new TaskAccessError("not-found", `it has no volume ${name}`);
  return file;
}

export function historyOf(copy: StoredFiles): StoreHistory {
  const points = pointsOf(copy).map((point): VolumePoint => {
    const { id = "", atMs = 0, name, origin, moment, files, damage } = point;
    const bytes = bytesOf(files);
    const found = damage === "noticed" ? DAMAGE : undefined;
    return { id, atMs, name, origin, moment, bytes, ownBytes: bytes, damage: found };
  });
  const { files, gaveUpAtMs } = copy;
  const changes = Object.entries(files).map(
    ([name, file]) => [name, file.changedAtMs ?? 0] as const,
  );
  return {
    names: Object.keys(files),
    changedAtMs: Object.fromEntries(changes),
    points,
    gaveUpAtMs,
  };
}

/** @throws TaskAccessError if the changes are those of other volumes, or for another copy. */
export function requireApplicable(
  { files, since }: ChangesTrailer,
  last: StoredFiles | undefined,
  { known = [], restored = [] }: CopyRequest,
): void {
  const own = volumesIn(last?.files).filter(({ name }) => !restored.includes(name));
  for (const { name, identity } of [...known, ...own]) {
    if ((files[name]?.identity ?? identity) !== identity) {
      throw new TaskAccessError("not-found", `volume ${name} was deleted and created again`);
    }
  }
  if (since !== undefined && since !== baseOf(last)) {
    throw new TaskAccessError("unavailable", "the store has changed since this copy began");
  }
}

/** The copy that replaces `last`, without its id and time. */
export function copyAfter(
  last: StoredFiles | undefined,
  { files, base, since }: ChangesTrailer,
  { keepMs, name, origin, moment, names, isTemporary }: CopyRequest,
): StoredFiles {
  return {
    files,
    base,
    linked: new Set(),
    name,
    origin,
    moment,
    // Only a copy that sends everything replaces a damaged block.
    damage: since === undefined ? undefined : last?.damage,
    earlier: keepMs === undefined ? undefined : pointsAfter(last, keepMs),
    gaveUpAtMs: last?.gaveUpAtMs,
    reported: isTemporary ? undefined : (last?.reported ?? names),
  };
}

/**
 * The points that stay when a new copy replaces `last`. They reach back at least `keepMs` from
 * `last`.
 */
function pointsAfter(last: StoredFiles | undefined, keepMs: number): StoredPoint[] {
  if (last === undefined) return [];
  const { files, id, atMs = 0, name, origin, moment, damage } = last;
  const points = [...(last.earlier ?? []), { files, id, atMs, name, origin, moment, damage }];
  const lastTooOld = points.findLastIndex((point) => atMs - (point.atMs ?? 0) >= keepMs);
  return points.slice(Math.max(lastTooOld, 0));
}

/** Evicts the oldest recovery points until the rest are within the limit. */
export function evictPoints(copy: StoredFiles, pointsMax: number, nowMs: number): void {
  const { earlier = [] } = copy;
  if (earlier.length <= pointsMax) return;
  copy.earlier = earlier.slice(earlier.length - pointsMax);
  copy.gaveUpAtMs = nowMs;
}

/** Reads all files of the point. @throws TaskAccessError with the reason `damaged` */
export function verify(point: StoredPoint): void {
  if (point.damage === undefined) return;
  point.damage = "noticed";
  throw new TaskAccessError("unavailable", `the copy is damaged: ${DAMAGE}`, { reason: "damaged" });
}

export function bytesOf(files: Files): number {
  return Object.values(files).reduce((sum, { content }) => sum + content.length, 0);
}

export function volumesIn(files: Files = {}): CopyResult["volumes"] {
  return Object.entries(files).map(([name, { identity }]) => ({ name, identity }));
}

export function diskFull(): TaskAccessError {
  return new TaskAccessError("failed", "its disk is full", { reason: "disk-full" });
}
