import type { NodeId } from "@waggle/raft-core";
import { hasCounters } from "../identity/record.ts";

/** The format that a member was seen to support, and when. */
export interface FormatObservation {
  readonly id: NodeId;
  readonly supported: number;
  /** The term of the observation. A presumption has term 1 and revision 0. */
  readonly term: number;
  /** Orders the observations of one term. */
  readonly revision: number;
}

/** The part of a member's report that is about formats. */
export interface FormatReport {
  /** The sender's own format. */
  readonly supported: number;
  /**
   * The last term whose leader was of a release without this report; 0 if none is known. Such a
   * leader tells nobody of a rollback, so observations up to that term may be too high.
   */
  readonly unsharedTerm: number;
  readonly observations: readonly FormatObservation[];
}

/** Reads the report of a peer. Returns undefined if its release sends none. */
export function readFormatReport(json: unknown): FormatReport | undefined {
  if (!hasCounters(json, "supported", "unsharedTerm")) return undefined;
  if (!Array.isArray(json["observations"])) return undefined;
  return {
    supported: Number(json["supported"]),
    unsharedTerm: Number(json["unsharedTerm"]),
    observations: json["observations"].filter(isObservation),
  };
}

/** Whether an observation replaces another. In a tie, the older format is the safe choice. */
export function supersedes(next: FormatObservation, known: FormatObservation): boolean {
  if (next.term !== known.term) return next.term > known.term;
  if (next.revision !== known.revision) return next.revision > known.revision;
  return next.supported < known.supported;
}

function isObservation(json: unknown): json is FormatObservation {
  return hasCounters(json, "id", "supported", "term", "revision");
}
