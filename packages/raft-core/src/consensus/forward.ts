import { NO_NODE } from "../ids.ts";
import type { ProposeMessage, ReadIndexMessage } from "../messages.ts";
import { send } from "./outbox.ts";
import { dropProposal } from "./propose.ts";
import type { CoreState } from "./state.ts";

/**
 * True when there is a leader to forward to, other than the sender of the request. The request
 * keeps its original sender.
 */
function canForward(
  { leader }: CoreState,
  { from }: Pick<ProposeMessage | ReadIndexMessage, "from">,
): boolean {
  return leader !== NO_NODE && leader !== from;
}

type Obstacle = "no-leader" | "not-forwarded";

/**
 * Forwards a proposal to the leader. Returns why it was dropped; undefined when it was forwarded.
 */
export function forwardProposal(state: CoreState, message: ProposeMessage): Obstacle | undefined {
  const obstacle = obstacleTo(state, message);
  if (obstacle === undefined) send(state, { ...message, to: state.leader });
  else dropProposal(state, obstacle);
  return obstacle;
}

function obstacleTo(state: CoreState, message: ProposeMessage): Obstacle | undefined {
  if (!canForward(state, message)) return "no-leader";
  return state.options.forwardProposals ? undefined : "not-forwarded";
}

/** Forwards a read request to the leader. False when there is none. */
export function forwardRead(state: CoreState, message: ReadIndexMessage): boolean {
  if (canForward(state, message)) {
    send(state, { ...message, to: state.leader });
    return true;
  }
  state.options.trace?.({ type: "read-dropped", role: state.role, term: state.term });
  return false;
}
