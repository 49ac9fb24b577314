import type { VolumeHistoryEntryJson, VolumeHistoryJson } from "@waggle/client";
import { formatAge, renderLines, sizeText } from "../../io/output.ts";
import { isForTerminal, renderTable, type TableOptions } from "../../io/table.ts";
import { readTime } from "../arguments.ts";
import { nodeText } from "./volume-table.ts";

export const POINT_ARGUMENT_HELP =
  "an ID or name from `volume history`, `latest`, or a time such as 1h or 2026-11-22T12:00:00Z for the last point before it";

/** The table of `volume history`, and its warnings below it. */
export function renderVolumeHistory(history: VolumeHistoryJson, options?: TableOptions): string {
  const rows = history.Entries.map((entry) => [
    entry.ID,
    entry.Time === undefined ? "" : withoutFraction(entry.Time),
    entry.AgeMs === undefined ? "" : formatAge(entry.AgeMs),
    nodeText(entry.Node),
    entry.Bytes === undefined ? "" : sizeText(entry.Bytes),
    entry.OwnBytes === undefined ? "" : sizeText(entry.OwnBytes),
    noteOf(entry),
  ]);
  // Scripts rely on the released header.
  const diskUsage = isForTerminal(options) ? "ON DISK" : "ROOM";
  const table = renderTable(
    ["POINT", "TIME", "AGE", "NODE", "SIZE", diskUsage, "NOTE"],
    rows,
    options,
  );
  return table + renderLines(history.Warnings);
}

/** `the point 1a2b3c4d (before-revision-3) of 2026-03-01T12:00:00Z, 5 minutes ago` */
export function describeEntry({
  ID,
  Name,
  Store,
  Node,
  Time,
  AgeMs = 0,
}: VolumeHistoryEntryJson): string {
  const when =
    Time === undefined ? "an unknown time" : `${withoutFraction(Time)}, ${formatAge(AgeMs)} ago`;
  if (Store === undefined) {
    return `the copy ${ID} on node ${nodeText(Node)}, last changed at ${when}`;
  }
  return `the point ${ID}${Name === undefined ? "" : ` (${Name})`} of ${when}`;
}

/**
 * The entry that a user means: by its id, by its name, or the last point at or before a time.
 * @throws Error if there is none, the time is in the future, or a node that has not answered may
 *   have a better one.
 */
export function findEntry(
  { Entries: entries, Warnings: warnings, Incomplete, CompleteAfter = "" }: VolumeHistoryJson,
  volume: string,
  text: string,
): VolumeHistoryEntryJson {
  const named = entries.find(({ ID, Name }) => text === ID || text === Name);
  if (named !== undefined) return named;
  const points = entries.filter(({ Store }) => Store !== undefined);
  const seconds = text === "latest" ? Infinity : parseUnixSeconds(text);
  if (text !== "latest") refuseFuture(text, seconds * 1_000, points[0]);
  // The table shows whole seconds, and a time from it must select its own point.
  const found = points.find(({ Time = "" }) => Math.floor(Date.parse(Time) / 1_000) <= seconds);
  const isBest = Incomplete !== true || Date.parse(found?.Time ?? "") > Date.parse(CompleteAfter);
  if (found !== undefined && isBest) return found;
  const oldest = points.at(-1);
  const unknown =
    Incomplete === true
      ? `the nodes that answer have no point ${text} of volume ${volume}`
      : `volume ${volume} has no point ${text}`;
  const cause = Number.isNaN(seconds)
    ? `${unknown}, and that is no time such as 1h or 2026-11-22T12:00:00Z.`
    : Incomplete === true
      ? `not all points of volume ${volume} can be seen, so name one.`
      : oldest === undefined
        ? `volume ${volume} has no points in time. It gets them with \`x-standby: { every: 5m, keep: 7d }\`.`
        : `volume ${volume} has no point from that time. Its oldest is ${describeEntry(oldest)}.`;
  throw new Error(
    [cause, "Nothing changed.", ...warnings, `See \`swarm-node volume history ${volume}\`.`].join(
      " ",
    ),
  );
}

/**
 * Rejects a time in the future. The newest recovery point counts as past, because its node's clock
 * may be ahead.
 */
function refuseFuture(text: string, timeMs: number, newest?: VolumeHistoryEntryJson): void {
  const nowMs = Math.max(Date.now(), Date.parse(newest?.Time ?? "") || 0);
  if (Math.round(timeMs) > nowMs) {
    const [time, now] = [timeMs, nowMs].map((ms) => withoutFraction(new Date(ms).toISOString()));
    throw new Error(
      `${text === time ? text : `${text} (${time})`} is in the future: the current time is ${now}. Nothing changed. Use an earlier time, or \`latest\`.`,
    );
  }
}

/**
 * Parses a time as seconds, or returns `NaN`. A plain number is rejected, because it is more likely
 * the id of a deleted recovery point.
 */
function parseUnixSeconds(text: string): number {
  try {
    return /^\d+$/.test(text) ? NaN : Number(readTime(text.replace(/\s*ago$/, "")));
  } catch {
    return NaN;
  }
}

function noteOf(entry: VolumeHistoryEntryJson): string {
  const { Name, Revision, Damage, Store, Volume, WholeCopy } = entry;
  const notes = [
    Name,
    Store === undefined ? `volume ${Volume}` : WholeCopy && `latest in ${Store}`,
    Revision && `revision ${Revision}`,
    Damage && `damaged: ${Damage}`,
  ];
  return notes.filter(Boolean).join("; ");
}

function withoutFraction(time: string): string {
  return time.replace(/\.\d+/, "");
}
