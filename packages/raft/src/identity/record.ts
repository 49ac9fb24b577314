import type { NodeId } from "@waggle/raft-core";
import { FORMER_MEMBERS_MAX } from "../limits.ts";
import { EMPTY_STATE_INDEX } from "../replica/apply/applier.ts";
import type { EntryChecksum } from "./entry-checksum.ts";

/** The highest position that a member has made durable. An intact store never falls below it. */
export interface HighWaterMark {
  readonly term: number;
  /**
   * The index of a committed entry. Uncommitted entries do not count, because they may be
   * overwritten.
   */
  readonly index: number;
  readonly hasGroupId: boolean;
  /** A recent committed entry of the member. Absent in metadata from before 1.7. */
  readonly entry?: EntryChecksum | undefined;
}

/** A group id that the leader of a term has proposed. */
export interface GroupIdProposal {
  readonly id: string;
  readonly term: number;
}

/** Group metadata kept outside the log. Members persist it and exchange it in reports. */
export interface GroupRecord {
  /** The group ID. Never changes once set. */
  readonly groupId?: string | undefined;
  /** The latest proposal, while there is no id. */
  readonly proposal?: GroupIdProposal | undefined;
  /** `core.bootstrap.voters`, in ascending order. */
  readonly founders?: readonly NodeId[] | undefined;
  /**
   * The highest log position that each member is known to have persisted (its high-water mark), by
   * member ID.
   */
  readonly marks: Readonly<Record<string, HighWaterMark>>;
  /** Removed members by ID, each with a log index at which it had been removed. */
  readonly removed: Readonly<Record<string, number>>;
}

export const EMPTY_RECORD: GroupRecord = { marks: {}, removed: {} };

/** Adds marks and removals to a record. The order of merges does not matter. */
export function mergeMembers(
  record: GroupRecord,
  other: Partial<Pick<GroupRecord, "marks" | "removed">>,
): GroupRecord {
  const marks = new Map(Object.entries(record.marks));
  for (const [id, mark] of Object.entries(other.marks ?? {})) {
    const known = marks.get(id) ?? mark;
    const entry = (mark.entry?.index ?? 0) > (known.entry?.index ?? 0) ? mark.entry : known.entry;
    marks.set(id, {
      term: Math.max(known.term, mark.term),
      index: Math.max(known.index, mark.index),
      hasGroupId: known.hasGroupId || mark.hasGroupId,
      ...(entry !== undefined && { entry }),
    });
  }
  const removed = Object.entries({ ...other.removed, ...record.removed });
  removed.sort(([, left], [, right]) => right - left);
  for (const [id] of removed.splice(FORMER_MEMBERS_MAX)) marks.delete(id);
  return { ...record, marks: Object.fromEntries(marks), removed: Object.fromEntries(removed) };
}

/**
 * Describes the evidence that two records belong to different groups, or returns undefined if there
 * is none.
 */
export function describeMismatch(own: GroupRecord, other: GroupRecord): string | undefined {
  if (own.groupId !== undefined && own.groupId === other.groupId) return undefined;
  const [ours, theirs] = [own.founders?.join(", "), other.founders?.join(", ")];
  if (ours !== undefined && theirs !== undefined && ours !== theirs) {
    return `its founders are ${theirs}, not ${ours}`;
  }
  if (own.groupId === undefined || other.groupId === undefined) return undefined;
  return `its group id is ${other.groupId}, not ${own.groupId}`;
}

/** Describes how a log falls below the mark that a peer has for it, if it does. */
export function describeShortfall(
  peer: NodeId,
  mark: HighWaterMark,
  { term, lastIndex }: { readonly term: number; readonly lastIndex: number },
): string | undefined {
  const known = `member ${peer} knows that it had`;
  if (mark.index > lastIndex) {
    const found = lastIndex <= EMPTY_STATE_INDEX ? "is empty" : `ends at entry ${lastIndex}`;
    return `its log ${found}, but ${known} entry ${mark.index}`;
  }
  if (mark.term <= term) return undefined;
  return `its log is at term ${term}, but ${known} reached term ${mark.term}`;
}

/** Checks parsed JSON. Unknown fields pass, because later releases may add some. */
export function isGroupRecord(value: unknown): value is GroupRecord {
  if (!isObject(value)) return false;
  const { groupId = "", proposal = { id: "", term: 0 }, founders = [], marks, removed } = value;
  return (
    typeof groupId === "string" &&
    hasCounters(proposal, "term") &&
    typeof proposal["id"] === "string" &&
    Array.isArray(founders) &&
    isObject(marks) &&
    Object.values(marks).every(isMark) &&
    isObject(removed) &&
    hasCounters(removed, ...Object.keys(removed))
  );
}

function isMark(value: unknown): boolean {
  if (!hasCounters(value, "term", "index")) return false;
  return value["entry"] === undefined || hasCounters(value["entry"], "index", "crc");
}

/** Whether parsed JSON is an object in which these fields are integers from 0. */
export function hasCounters(
  value: unknown,
  ...names: readonly string[]
): value is Record<string, unknown> {
  return isObject(value) && names.every((name) => isCounter(value[name]));
}

function isCounter(value: unknown): boolean {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}
