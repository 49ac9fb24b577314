import { logIndex, type Message, type NodeId, term } from "@waggle/raft-core";
import { type GroupRecord, hasCounters, isGroupRecord } from "../identity/record.ts";
import { decodeJson } from "../internal/json.ts";
import type { LogPosition } from "../recovery.ts";
import { type Hello, malformed } from "./frames.ts";

/**
 * The status report that a member sends to its peers alongside Raft messages, as JSON. Later
 * releases may add fields.
 *
 * The dialer of `raft/1` puts it before its first message, and before the next one after each
 * change. It travels as the context of a `read-index-response` of term 1. That term has no leader,
 * so no real message looks like this. The listener answers the first report, and each frame that it
 * refuses, with its own report as a frame of plain JSON.
 */
export interface PeerReport {
  readonly term: number;
  readonly isLeader: boolean;
  /** Whether the sender's store supports metadata, and so persists `record`. */
  readonly isPersistent: boolean;
  readonly record: GroupRecord;
  /** The committed entry or snapshot from which the sender has its members. */
  readonly membersAt: LogPosition;
  /** State hashes, or the result of their comparison. `readStateReport` validates it. */
  readonly stateCheck?: unknown;
  /** The formats that members support. `readFormatReport` validates it. */
  readonly formats?: unknown;
}

/** The node's side of the exchange of reports. */
export interface ReportExchange {
  /** This member's encoded report. It is the same object until the report changes. */
  readonly current: Uint8Array;
  /** Takes a peer's new report. Returns whether to handle its messages. */
  receive(peer: NodeId, report: PeerReport): boolean;
  /** Checks an accepted report again, because this member may have got its group id since. */
  admits(peer: NodeId, report: PeerReport): boolean;
  readonly groupId: string | undefined;
}

const REPORT_TERM = term(1);
const OPENING_BRACE = 0x7b;

export function wrapReport({ from, to }: Hello, context: Uint8Array): Message {
  return { type: "read-index-response", from, to, term: REPORT_TERM, index: logIndex(0), context };
}

/**
 * Extracts the report from its carrier message. Returns undefined for any other message.
 * @throws RaftNodeError `protocol`.
 */
export function unwrapReport(message: Message | undefined): PeerReport | undefined {
  const isReport = message?.type === "read-index-response" && message.term === REPORT_TERM;
  return isReport ? decodeReport(message.context) : undefined;
}

/**
 * Decodes a report frame. Returns undefined for a frame of another kind.
 * @throws RaftNodeError `protocol`.
 */
export function decodeReport(bytes: Uint8Array): PeerReport | undefined {
  if (bytes[0] !== OPENING_BRACE) return undefined;
  const report = decodeJson(bytes);
  if (isPeerReport(report)) return report;
  throw malformed("invalid report");
}

function isPeerReport(value: unknown): value is PeerReport {
  return (
    hasCounters(value, "term") &&
    hasCounters(value["membersAt"], "index", "term") &&
    isGroupRecord(value["record"])
  );
}
