import type { Address } from "./address.ts";

/**
 * State of a member in this node's view. `dead`: it did not respond and did not refute. `left`: it
 * left gracefully. Both are forgotten after `deadRetentionMs`, and end when the member announces
 * itself again.
 */
export type MemberState = "alive" | "suspect" | "dead" | "left";

/** An immutable snapshot of a member in this node's view. */
export interface Member {
  readonly name: string;
  /** May change; only the name identifies a member. */
  readonly address: Address;
  /**
   * Application bytes. Do not modify them. While a new large value is being fetched, this is the
   * previous value, or empty.
   */
  readonly meta: Uint8Array;
  readonly state: MemberState;
  /**
   * Only the member itself increases it. Of two messages about a member, the one with the higher
   * incarnation is newer.
   */
  readonly incarnation: number;
  /**
   * Six numbers: minimum, maximum and current version of the memberlist protocol, then of the
   * application's protocol.
   */
  readonly versions: Uint8Array;
  /**
   * Set while the member announces that it is CPU-starved. It then receives fewer packets and
   * longer timeouts. Remains set if the member dies.
   */
  readonly isSlow?: true;
}
