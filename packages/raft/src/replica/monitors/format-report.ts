import type { NodeId } from "@waggle/raft-core";
import { hasCounters } from "../../identity/record.ts";

/** The format that a member was seen to support, and when. */
export interface FormatObservation {
  readonly id: NodeId;
  readonly supported: number;
  /** The term of the observation. A presumption about a founder has term 1. */
  readonly term: number;
  /** Orders the observations of one term. A presumption has 0. */
  readonly revision: number;
}

/** The part of a member's report that is about formats. */
export interface FormatReport {
  /** The sender's own format. */
  readonly supported: number;
  /**
   * The last term whose leader sent no such report, so that observations up to it may be too
   * high; otherwise 0. It is only passed on from stored metadata, and members of 2.0.0 require it.
   */
  readonly unsharedTerm: number;
  readonly observations: readonly FormatObservation[];
}

/** A member's own report, as it keeps it in the metadata of its store. */
export interface StoredFormats extends FormatReport {
  /** The member's term when it wrote the report. */
  readonly term: number;
}

/**
 * Reads a stored report. Returns undefined if the log has reached a later term: then it may have
 * been used without its metadata, or by a release before 1.7, which would have missed a rollback.
 */
export function readStoredFormats(json: unknown, term: number): FormatReport | undefined {
  const isCurrent = hasCounters(json, "term") && Number(json["term"]) >= term;
  return isCurrent ? readFormatReport(json) : undefined;
}

/** Reads the report of a peer. Returns undefined if it is malformed. */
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
