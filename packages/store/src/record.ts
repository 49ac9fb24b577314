import type { NodeId } from "@waggle/raft";

/** How to reach a member. */
export interface Contact {
  readonly id: NodeId;
  readonly name: string;
  /** Its entry in its own `peers`. */
  readonly address: string;
}

/**
 * A member's relation to its group.
 *
 * - `new`: it has never met a group. Only such members found one.
 * - `joining`: it has met a group, and waits to be added.
 * - `member`: it is a founder or was added, and has a log.
 * - `removed`: it waits for an invitation, so that a restart does not undo its removal.
 */
export type Stage = (typeof STAGES)[number];

const STAGES = ["new", "joining", "member", "removed"] as const;

/** What a member stores beside its log, and tells its peers. */
export interface MemberRecord {
  readonly name: string;
  readonly id: NodeId;
  readonly stage: Stage;
  /**
   * The first members of its group, or none before it has one. Their ids are random, so they also
   * identify the group, from its first moment.
   */
  readonly founders: readonly NodeId[];
  /** The members of its group. */
  readonly members: readonly Contact[];
}

/** Whether two records name the same group. */
export function isSameGroup(
  left: Pick<MemberRecord, "founders">,
  right: Pick<MemberRecord, "founders">,
): boolean {
  return left.founders.length > 0 && left.founders.join() === right.founders.join();
}

/** Checks parsed JSON. Unknown fields pass, because later releases may add some. */
export function isMemberRecord(value: unknown): value is MemberRecord {
  const { name, id, stage, founders, members } = fieldsOf(value);
  return (
    typeof name === "string" &&
    isId(id) &&
    STAGES.some((known) => known === stage) &&
    Array.isArray(founders) &&
    founders.every(isId) &&
    Array.isArray(members) &&
    members.every(isContact)
  );
}

export function isContact(value: unknown): value is Contact {
  const { id, name, address } = fieldsOf(value);
  return isId(id) && typeof name === "string" && typeof address === "string";
}

/** Returns the fields of parsed JSON; none unless it is an object. */
export function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === "object" ? { ...value } : {};
}

function isId(value: unknown): boolean {
  return typeof value === "number" && Number.isSafeInteger(value) && value > 0;
}
