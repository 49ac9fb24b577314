import type { NodeId } from "@waggle/raft-core";
import { STATE_HASHES_MAX } from "../../limits.ts";
import type { StateCheckStatus } from "../../state-machine.ts";
import { type IndexedHash, isStateHash } from "../apply/state-hashes.ts";

/** The state hashes and comparison results that members exchange, as JSON. */
export interface StateReport {
  /** From a follower to the leader. */
  readonly hashes?: readonly IndexedHash[] | undefined;
  /** From the leader to a follower. */
  readonly result?: StateCheckStatus | undefined;
}

/** Reads the report of a peer. It leaves out invalid parts, which may be of a later release. */
export function readStateReport(json: unknown): StateReport {
  const { hashes, result } = fieldsOf(json);
  return {
    hashes: Array.isArray(hashes) ? hashes.slice(-STATE_HASHES_MAX).filter(isHash) : undefined,
    result: typeof result === "object" && result !== null ? readResult(result) : undefined,
  };
}

function readResult(json: object): StateCheckStatus | undefined {
  const { agreedIndex, difference } = fieldsOf(json);
  if (agreedIndex !== undefined && !isPositive(agreedIndex)) return undefined;
  if (difference === undefined) return { agreedIndex, difference };
  const { index, members, hasMajority } = fieldsOf(difference);
  if (!isPositive(index) || !areIds(members) || typeof hasMajority !== "boolean") return undefined;
  return { agreedIndex, difference: { index, members, hasMajority } };
}

function isHash(json: unknown): json is IndexedHash {
  return isStateHash(json) && isPositive(fieldsOf(json)["index"]);
}

function areIds(json: unknown): json is NodeId[] {
  return Array.isArray(json) && json.length > 0 && json.every(isPositive);
}

function isPositive(json: unknown): json is number {
  return Number.isSafeInteger(json) && Number(json) > 0;
}

function fieldsOf(json: unknown): Readonly<Record<string, unknown>> {
  return Object(json) as Record<string, unknown>;
}
