// The data that a rollback has chosen, and what its plan says of them.
import { exactTimeText } from "../../../rules/exact-time.ts";
import { durationText } from "../../../rules/format.ts";
import type { HistoryEntry } from "../../volumes/api.ts";

/** An entry of the history of a volume. */
export interface ChosenPoint {
  readonly volume: string;
  readonly entry: HistoryEntry;
}

/** The data of a rollback. */
export interface RollbackData {
  readonly points: readonly ChosenPoint[];
  /** The volumes and paths of the revision that have no point from its time. */
  readonly unchanged: readonly string[];
  /** What the user should know about the choice. */
  readonly note?: string | undefined;
}

/** The point in time that a history entry represents. */
export function timeOf({ setAsideAtMs, atMs = 0 }: HistoryEntry): number {
  return setAsideAtMs ?? atMs;
}

/**
 * Whether all entries are from the same instant. The volumes of one copy have the same id, and so
 * have those that one restore has set aside.
 */
export function isOneMoment(points: readonly ChosenPoint[]): boolean {
  return new Set(points.map(({ entry }) => entry.moment ?? entry.id)).size === 1;
}

/** Warnings for the plan about the data that the rollback discards. */
export function rollbackDataWarnings(data: RollbackData, nowMs: number): string[] {
  const { points, unchanged, note } = data;
  const restored = points.map(({ volume, entry }) => {
    const { id, name = id, storeId } = entry;
    const what = storeId === undefined ? `the data ${name}` : `the point ${name}`;
    const lost = durationText(Math.round((nowMs - timeOf(entry)) / 1e3) * 1e3);
    return `Volume ${volume} goes back to ${what} of ${exactTimeText(timeOf(entry))}. All writes of the last ${lost} are given up. They are kept aside.`;
  });
  const left = unchanged.map(
    (name) => `${name} has no point from that time, so its data stay as they are.`,
  );
  const times = points.map(({ entry }) => timeOf(entry));
  const apart = `These points were taken ${durationText(Math.max(...times) - Math.min(...times))} apart. One volume may have writes that another lacks.`;
  return [...restored, ...(isOneMoment(points) ? [] : [apart]), ...left, ...(note ? [note] : [])];
}
