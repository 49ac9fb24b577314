import type { MemberState } from "../../member.ts";

/** This node's view of the member that a message is about. */
export interface KnownState {
  readonly state: MemberState;
  readonly incarnation: number;
}

/**
 * Effect of an accusation. `suspect`: a suspicion starts, or restarts under a higher incarnation ·
 * `confirm`: one more accuser · `bury`: the member becomes dead or left · `ignore`: outdated or
 * already known.
 */
export type AccusationEffect = "suspect" | "confirm" | "bury" | "ignore";

/**
 * SWIM's precedence rules: an accusation needs at least the known incarnation; a dead member
 * returns only by an `alive` message.
 */
export function judgeAccusation(
  held: KnownState,
  accusation: { readonly type: "suspect" | "dead"; readonly incarnation: number },
): AccusationEffect {
  const isOver = held.state === "dead" || held.state === "left";
  if (isOver || accusation.incarnation < held.incarnation) return "ignore";
  if (accusation.type === "dead") return "bury";
  if (held.state === "alive") return "suspect";
  return accusation.incarnation > held.incarnation ? "suspect" : "confirm";
}
