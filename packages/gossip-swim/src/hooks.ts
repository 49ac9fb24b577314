import type { Member } from "./member.ts";

/**
 * Functions with which an application extends the protocol. They run while the core handles an
 * input: they must be fast and must not be async. A decision that throws or returns a promise is a
 * refusal. Returned bytes are copied.
 */
export interface SwimHooks {
  /** Decides whether an unknown, dead or left node may join. Default: always. */
  readonly mayJoin?: (member: Member) => boolean;
  /** Decides whether to merge the members of a state exchange during a join. Default: always. */
  readonly mayMerge?: (members: readonly Member[]) => boolean;
  /**
   * Returns application bytes for each state exchange. With this hook, exchanges send the full
   * state instead of a digest. Default: none.
   */
  readonly userState?: (isJoin: boolean) => Uint8Array;
  /** Receives the application bytes of a peer's state exchange. */
  readonly mergeUserState?: (state: Uint8Array, isJoin: boolean) => void;
  /**
   * Returns the candidates for distributor: a few reliable members, listed in the same order on
   * every node. In clusters of more than 32 members, the first live candidate sends joins, failures
   * and refutations in batches, once to each member. Gossip takes over if it fails. Default: none.
   */
  readonly distributors?: () => readonly string[];
  /** Returns bytes to add to each ack. They share its packet, so keep them short. Default: none. */
  readonly ackPayload?: () => Uint8Array;
  /**
   * Reports the round-trip time of an acknowledged direct ping, and the bytes from the peer's
   * `ackPayload`.
   */
  readonly onRoundTrip?: (name: string, roundTripMs: number, payload: Uint8Array) => void;
  /**
   * Answers `requestExtension` calls from other nodes of this package. Return undefined to refuse.
   * Kinds start at 16.
   */
  readonly onExtension?: (kind: number, body: Uint8Array) => Uint8Array | undefined;
}
