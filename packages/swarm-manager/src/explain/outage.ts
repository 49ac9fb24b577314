import type { Node, NodeOutage, View } from "@waggle/swarm-state";
import { HOLD_MS, RECOVERY_DELAY_MS_MAX } from "../liveness/limits.ts";
import { RECOVERING_MESSAGE } from "../liveness/reachability.ts";
import { releaseRateOf } from "../liveness/release-rate.ts";
import { DOWN_MESSAGES } from "../planner/causes.ts";
import { isReplacementDeferred } from "../planner/task-predicates.ts";
import { durationText, namedNode, nodeArgument, nodeNames } from "../rules/format.ts";
import { type ExplainContext, info, problem } from "./context.ts";
import type { Finding } from "./explanation.ts";

const CAUSES: Readonly<Record<keyof typeof DOWN_MESSAGES, string>> = {
  shutDown: "its agent was shut down",
  declaredDead: "it stopped answering the other nodes",
  unknownToLeader: "it opened no session after a change of leader, and did not answer in gossip",
  onlyGossip: "it lost its session and opened no new one, although it answered in gossip",
  silent: "it stopped answering its manager, although it answered in gossip",
  unreachable: "it stopped answering the managers and the other nodes",
  notRestarted: "it did not return from a restart in time",
};

/** Whether the node has no working session, and keeps its tasks because the swarm is recovering. */
export function awaitsRecovery({ status }: Node): boolean {
  return status.state === "unknown" && status.message === RECOVERING_MESSAGE;
}

/** Why such a node keeps its tasks. */
export function recoveryFinding({ view }: ExplainContext, { id }: Node): Finding {
  const node = namedNode(view, id);
  const text = `Node ${node.name} does not answer, but its tasks are not replaced yet, because the swarm is recovering: many nodes reconnect or answer late.`;
  const drain = `swarm-node node update --availability drain ${nodeArgument(view, id)}`;
  return problem("replacement-held", text, {
    details: [
      `it gets ${durationText(HOLD_MS)} more than usual, or up to ${durationText(RECOVERY_DELAY_MS_MAX)} while it seems to run`,
    ],
    advice: ["Check the load of the nodes and managers.", `Replace its tasks now: \`${drain}\`.`],
    related: [node],
  });
}

/** Why the tasks of a node that is down are not replaced yet. */
export function heldFinding(context: ExplainContext, { id, outage }: Node): Finding {
  const { view } = context;
  const node = namedNode(view, id);
  const text = `Node ${node.name} is down, but its tasks are not replaced yet, because many nodes have failed.`;
  const drain = `swarm-node node update --availability drain ${nodeArgument(view, id)}`;
  return problem("replacement-held", text, {
    details: [
      `the network or an overload is the likely cause, so replacement waits ${durationText(HOLD_MS)}, and then goes at a limited rate`,
      releaseText(context, outage?.atMs ?? context.nowMs),
    ],
    advice: [
      "Check the network between the nodes, and their load.",
      `Replace its tasks now: \`${drain}\`.`,
    ],
    atMs: outage?.atMs,
    related: [node],
  });
}

/**
 * Describes when the replacement rate limiter releases a node that is held since `sinceMs`. A
 * range, because only the leader knows whether nodes return.
 */
function releaseText({ view, nowMs }: ExplainContext, sinceMs: number): string {
  const nodes = [...view.list("node")];
  const times = nodes.filter(isReplacementDeferred).map(({ outage }) => outage?.atMs ?? sinceMs);
  const ahead = times.filter((atMs) => atMs < sinceMs).length;
  const lastPosition = times.filter((atMs) => atMs <= sinceMs).length;
  const { burst, intervalMs, holdMsMax } = releaseRateOf(times.length, nodes.length);
  const firstMs = Math.max(0, sinceMs + HOLD_MS - nowMs, (ahead + 1 - burst) * intervalMs);
  const lastMs = (holdMs: number): number =>
    Math.max(0, sinceMs + holdMs - nowMs) + lastPosition * intervalMs;
  const text = (ms: number): string => durationText(Math.ceil(ms / 1_000) * 1_000);
  const usual = text(lastMs(HOLD_MS));
  const latest = text(lastMs(holdMsMax));
  const later = latest === usual ? "" : `, or in up to ${latest} while nodes return`;
  return `its tasks move in about ${text(firstMs)} to ${usual}${later}; a new leader begins the wait again`;
}

/** The end of the sentence `It was marked as down because …`, for a `NodeStatus.message`. */
export function downText(message: string): string {
  for (const [cause, text] of Object.entries(CAUSES)) {
    if (DOWN_MESSAGES[cause as keyof typeof CAUSES] === message) return text;
  }
  return message;
}

/**
 * Explains how a node's failure was detected: when its session was lost, and which nodes suspected
 * it in gossip. Empty if neither was recorded.
 */
export function explainFailureDetection(
  view: View,
  nodeId: string,
  outage: Omit<NodeOutage, "message"> | undefined,
): Finding[] {
  if (outage === undefined) return [];
  const { atMs, sessionLostAtMs, suspectedBy, confirmedBy = [], declaredBy } = outage;
  const details: string[] = [];
  if (sessionLostAtMs !== undefined && atMs > sessionLostAtMs) {
    details.push(`its session had ended ${durationText(atMs - sessionLostAtMs)} before`);
  }
  if (suspectedBy !== undefined) details.push(`suspected by ${nodeNames(view, [suspectedBy])}`);
  if (confirmedBy.length > 0) details.push(`confirmed by ${nodeNames(view, confirmedBy)}`);
  if (declaredBy !== undefined) details.push(`declared dead by ${nodeNames(view, [declaredBy])}`);
  if (details.length === 0) return [];
  const voters = [suspectedBy ?? "", ...confirmedBy, declaredBy ?? ""];
  const related = voters.map((id) => namedNode(view, id));
  const text = `This is how the swarm noticed the failure of node ${namedNode(view, nodeId).name}.`;
  return [info("node-votes", text, { details, related })];
}

/**
 * The outage that moved or stopped a task at `atMs`. `undefined` if the node has had a later one.
 */
export function outageAt(view: View, nodeId: string, atMs: number): NodeOutage | undefined {
  const { outage } = view.get("node", nodeId) ?? {};
  return outage !== undefined && outage.atMs <= atMs ? outage : undefined;
}

/** The cause of an outage, as a detail of a finding about a task. */
export function outageDetails(outage: NodeOutage | undefined): string[] {
  return outage ? [`the node was marked as down because ${downText(outage.message)}`] : [];
}
