// Which off-site backups stay in the bucket. It counts backups, so a wrong clock deletes none.
import type { CheckedBackup, Offsite, SavedVolume, Shrink } from "@waggle/swarm-state";
import { OFFSITE_RECORDS_MAX, OFFSITE_VOLUMES_MAX } from "@waggle/swarm-state/internal";
import { numberOf, uncheckedOf } from "../../rules/offsite.ts";
import { OFFSITE_OMISSIONS_MAX, OFFSITE_SHRINK_BYTES_MIN } from "./limits.ts";
import { abridge, withDiscarded } from "./records.ts";

/** What the newest backup is compared with. */
interface Comparison {
  readonly newest: CheckedBackup;
  /** The sizes of its volumes. */
  readonly sizes: ReadonlyMap<string, number>;
  /** The names of the swarm's volumes. */
  readonly existing: ReadonlySet<string>;
}

/**
 * Adds a checked backup, and discards the others that there is no reason to keep. A partial backup
 * never displaces a complete one, and an unchecked one displaces none.
 * @param existing - The names of the swarm's volumes.
 */
export function withCheckedBackup(
  offsite: Offsite,
  newest: CheckedBackup,
  existing: ReadonlySet<string>,
): Offsite {
  const others = uncheckedOf(offsite).filter(({ name }) => name !== newest.name);
  const reasons = findReasons(offsite.backups, others, newest, existing);
  const withReasons = <T extends CheckedBackup>(backup: T): T => ({
    ...backup,
    ...reasons.get(backup.name),
  });
  const checked = [...offsite.backups.map(withReasons), newest];
  const unchecked = others.map(withReasons);

  const { keep } = offsite.settings;
  const complete = checked.filter(({ isPartial }) => !isPartial);
  const counted = new Set([
    ...checked.slice(-keep),
    ...(newest.isPartial ? complete : complete.slice(-keep)),
    ...inOrder([...checked, ...unchecked]).slice(-keep),
  ]);
  const isKept = (backup: CheckedBackup): boolean =>
    counted.has(backup) || backup.lastCopyOf !== undefined || backup.shrinks !== undefined;
  const retained = {
    ...offsite,
    running: undefined,
    // A backup without a record stays in the bucket.
    backups: abridge(checked.filter(isKept).slice(-OFFSITE_RECORDS_MAX)),
    unchecked: orAbsent(unchecked.filter(isKept)),
  };
  return withDiscarded(
    retained,
    [...checked, ...unchecked].filter((backup) => !isKept(backup)),
  );
}

type Reasons = Pick<CheckedBackup, "lastCopyOf" | "shrinks">;

/** Finds, for the name of each earlier backup, why it must stay although there is a newer one. */
function findReasons(
  checked: readonly CheckedBackup[],
  unchecked: readonly CheckedBackup[],
  newest: CheckedBackup,
  existing: ReadonlySet<string>,
): Map<string, Reasons> {
  const sizes = new Map(newest.contents?.volumes.map(({ name, bytes }) => [name, bytes]));
  const comparison = { newest, sizes, existing };
  const reasons = new Map<string, Reasons>();
  /** The checked backups between the current one and the newest, and their volumes. */
  const between: CheckedBackup[] = [];
  const superseded = new Set<string>();
  for (const backup of inOrder([...checked, ...unchecked]).reverse()) {
    const { contents, isDispensable = false, shrinks: earlier = [] } = backup;
    const isSaved = (name: string): boolean => superseded.has(name) || sizes.has(name);
    let found: { lastCopyOf: string[]; shrinks: Shrink[] };
    if (contents === undefined) {
      // It may have any volume. A few names are reason enough.
      const unsaved = isDispensable ? [] : [...existing].filter((name) => !isSaved(name));
      found = {
        lastCopyOf: unsaved.slice(0, OFFSITE_OMISSIONS_MAX),
        shrinks: shrinksOfWhole(backup, between, newest),
      };
    } else {
      const volumes = contents.volumes.filter(({ name }) => !superseded.has(name));
      found = {
        lastCopyOf: volumes
          .map(({ name }) => name)
          .filter((name) => existing.has(name) && !isSaved(name)),
        shrinks: [
          ...shrinksOfVolumes(volumes, comparison),
          ...removalsOf(backup, volumes, between.length === 0, comparison),
        ],
      };
    }
    reasons.set(backup.name, {
      lastCopyOf: orAbsent(found.lastCopyOf),
      shrinks: orAbsent([...earlier, ...found.shrinks].slice(0, OFFSITE_VOLUMES_MAX)),
    });
    if (unchecked.includes(backup)) continue;
    between.push(backup);
    for (const { name } of contents?.volumes ?? []) superseded.add(name);
  }
  return reasons;
}

function shrinksOfVolumes(volumes: readonly SavedVolume[], { sizes }: Comparison): Shrink[] {
  return volumes.flatMap(({ name: volume, bytes: fromBytes }) => {
    const toBytes = sizes.get(volume);
    return toBytes !== undefined && isSharp(fromBytes, toBytes)
      ? { volume, fromBytes, toBytes }
      : [];
  });
}

/**
 * Volumes come and go with their stacks. So a removal counts only if it took most of the data of
 * the previous backup, or if the volume could no longer be saved, as after the loss of its machine.
 */
function removalsOf(
  { lastCopyOf = [] }: CheckedBackup,
  volumes: readonly SavedVolume[],
  isPrevious: boolean,
  { sizes, existing }: Comparison,
): Shrink[] {
  const removed = volumes.filter(({ name }) => !existing.has(name) && !sizes.has(name));
  const isMost = isPrevious && isSharp(bytesOf(volumes), bytesOf(volumes) - bytesOf(removed));
  const unsaved = new Set(lastCopyOf);
  return removed
    .filter(({ name }) => isMost || unsaved.has(name))
    .map(({ name: volume, bytes: fromBytes }) => ({ volume, fromBytes }));
}

/** A backup of unknown content is compared once, with the next complete one. */
function shrinksOfWhole(
  { bytes: fromBytes }: CheckedBackup,
  between: readonly CheckedBackup[],
  { bytes: toBytes, isPartial }: CheckedBackup,
): Shrink[] {
  const isNext = !isPartial && between.every((backup) => backup.isPartial);
  return isNext && isSharp(fromBytes, toBytes) ? [{ fromBytes, toBytes }] : [];
}

function isSharp(fromBytes: number, toBytes: number): boolean {
  return toBytes < fromBytes / 2 && fromBytes - toBytes >= OFFSITE_SHRINK_BYTES_MIN;
}

function bytesOf(volumes: readonly SavedVolume[]): number {
  return volumes.reduce((sum, { bytes }) => sum + bytes, 0);
}

function inOrder(backups: CheckedBackup[]): CheckedBackup[] {
  return backups.sort((a, b) => numberOf(a) - numberOf(b));
}

function orAbsent<T>(items: readonly T[]): readonly T[] | undefined {
  return items.length === 0 ? undefined : items;
}
