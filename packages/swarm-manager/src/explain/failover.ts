import type { AutomaticFailover, View, Volume } from "@waggle/swarm-state";
import { consistencyGroupOf } from "../planner/volumes/consumers.ts";
import { setupBlocker } from "../planner/volumes/failover-obstacles.ts";
import { exactTimeText } from "../rules/exact-time.ts";
import { recentFailoverOf } from "../rules/failover.ts";
import { durationText, namedNode, nodeArgument } from "../rules/format.ts";
import { FAILOVER_PAUSE_MS } from "../rules/limits.ts";
import { usableCopyOf } from "../rules/standby.ts";
import { isNodeLost } from "../rules/volume-advice.ts";
import { type ExplainContext, info, problem } from "./context.ts";
import type { Finding } from "./explanation.ts";

/** Says whether a volume would fail over by itself, or what its last failover has set aside. */
export function explainFailover({ view, nowMs }: ExplainContext, volume: Volume): Finding[] {
  const recent = recentFailoverOf(view, volume, nowMs);
  if (recent !== undefined) return [failedOver(view, volume, recent)];
  if (volume.standby?.settings?.failover === undefined || volume.move !== undefined) return [];
  return [isNodeLost(view, volume.nodeId) ? whileLost(volume) : readiness(view, volume)];
}

/** It does not name the lost node as related, because it would then hide in that node's alert. */
function failedOver(
  view: View,
  { name, nodeId }: Volume,
  { fromNodeId, copyAtMs, fencedAtMs }: AutomaticFailover,
): Finding {
  const [from, to] = [namedNode(view, fromNodeId).name, namedNode(view, nodeId).name];
  const old = `${name} --node ${nodeArgument(view, fromNodeId)}`;
  const text =
    `Volume ${name} has failed over from node ${from} to ${to}. It lacks the writes between` +
    ` ${exactTimeText(copyAtMs)} and ${exactTimeText(fencedAtMs)} (${durationText(fencedAtMs - copyAtMs)}), which stay on ${from}.`;
  const advice = [
    `When ${from} is back, save them with \`swarm-node volume export ${old} -o later.tar\`, and run \`swarm-node volume rm ${old}\`. If it is gone, remove the node.`,
    `Until then, or until ${exactTimeText(fencedAtMs + FAILOVER_PAUSE_MS)}, the volume does not fail over again by itself.`,
  ];
  return problem("failed-over", text, { advice, atMs: fencedAtMs });
}

function whileLost({ name, standby, failure }: Volume): Finding {
  const { state = "offered", problem: refusal } = standby?.lease ?? {};
  let reason = refusal;
  if (state === "offered") reason = "Its node held no lease, and may still be writing.";
  if (state === "expired") reason = `The attempt has failed: ${failure ?? "it was cancelled"}.`;
  if (reason === undefined) {
    return info(
      "auto-failover",
      `Volume ${name} fails over when the lease of its node has run out.`,
    );
  }
  const advice = [`Start its node, or run \`swarm-node volume failover ${name}\`.`];
  return problem("auto-failover", `Volume ${name} has not failed over. ${reason}`, { advice });
}

function readiness(view: View, volume: Volume): Finding {
  const { name, standby: { lease } = {} } = volume;
  const copy = usableCopyOf(view, volume);
  const obstacle = copy && setupBlocker(view, consistencyGroupOf(view, volume), copy.nodeId);
  const isReady = lease?.state === "held" && obstacle === undefined;
  const text = isReady
    ? `Volume ${name} fails over by itself to node ${namedNode(view, lease.standbyId).name}.`
    : `Volume ${name} cannot fail over by itself now.`;
  const reason = obstacle ?? lease?.problem;
  if (reason !== undefined) return problem("auto-failover", `${text} ${reason}`);
  // The finding of the standby reports a missing copy.
  const details = isReady ? [] : ["it needs a standby copy, and both nodes must run"];
  return info("auto-failover", text, { details });
}
