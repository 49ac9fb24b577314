import type { WideIds } from "./wide-ids.ts";

/**
 * How raftpb is written; both profiles are always read. Members of a group may use different
 * profiles, but must agree on the ids.
 */
export interface WireFormat {
  /**
   * Default `standard`, as etcd since 3.7: a field is written when it has a meaning for the kind of
   * message. `gogo`, as etcd up to 3.6: all numbers are written, zeros included.
   */
  readonly profile?: "standard" | "gogo";
  /** Default none: ids are written unchanged, and an id that is not a safe integer is refused. */
  readonly ids?: WideIds;
}

/** The default format. */
export const STANDARD: WireFormat = { profile: "standard" };
