import type { MemberEvent } from "../../events.ts";
import type { Member } from "../../member.ts";
import type { SerfStatus } from "./statuses.ts";
import type { Tags } from "./tags.ts";

/** A snapshot of a Serf member in this node's view. */
export interface TaggedMember extends Member {
  readonly tags: Tags;
  /** Serf's status; `state` is SWIM's. */
  readonly status: SerfStatus;
}

/** A change in this node's view of another member. `leave` and `failed` follow Serf's rules. */
export type TaggedMemberEvent = MemberEvent & { readonly member: TaggedMember };

/** An event that a member sent to all members, including this one. */
export interface SerfUserEvent {
  readonly type: "user";
  readonly name: string;
  readonly payload: Uint8Array;
  /**
   * Whether events with the same name that arrive close together may be coalesced into the last
   * one.
   */
  readonly coalesce: boolean;
}

/** An event in a Serf cluster. */
export type SerfEvent =
  | TaggedMemberEvent
  | SerfUserEvent
  /** An operator changed the encryption keys. Save them for the next start of this node. */
  | { readonly type: "keys" };
