import type { AutomaticFailover, Service, Task, View, Volume } from "@waggle/swarm-state";
import { operationOf } from "@waggle/swarm-state/internal";
import { casualtyOf } from "../planner/failover/casualties.ts";
import { protectedVolumesOf } from "../planner/failover/protected-volumes.ts";
import { failoverStatusOf } from "../planner/failover/status.ts";
import { exactTimeText } from "../rules/exact-time.ts";
import { isFailingOver, recentFailoverOf } from "../rules/failover.ts";
import { durationText, namedNode, nodeArgument } from "../rules/format.ts";
import { FAILOVER_PAUSE_MS } from "../rules/limits.ts";
import { removalCommand } from "../rules/machine-advice.ts";
import { isNodeLost } from "../rules/volume-advice.ts";
import { type ExplainContext, info, problem, type TopicFinding } from "./context.ts";
import type { Finding } from "./explanation.ts";

/** Says whether a volume would fail over by itself, or what its last failover has set aside. */
export function explainFailover(context: ExplainContext, volume: Volume): Finding[] {
  const { view, nowMs } = context;
  const recent = recentFailoverOf(view, volume, nowMs);
  if (recent !== undefined) return [failedOver(view, volume, recent)];
  if (isFailingOver(view, volume)) return [failingOver(context, volume)];
  const protection = protectionOf(context, volume);
  return protection === undefined ? [] : [protection.finding];
}

/** The failovers in progress of the volumes of a service's stack. */
export function explainStackFailovers(context: ExplainContext, service: Service): Finding[] {
  return protectedVolumesOf(context.view, service)
    .filter((volume) => isFailingOver(context.view, volume))
    .map((volume) => failingOver(context, volume));
}

/** Explains that a task which has given up during an outage needs no command. */
export function restartsAfterOutage(view: View, task: Task): Finding | undefined {
  const service = view.get("service", task.serviceId);
  if (service === undefined) return undefined;
  const away = protectedVolumesOf(view, service).find((volume) => {
    const { sinceMs = Infinity, endedAtMs } = volume.standby?.outage ?? {};
    const isDuring = endedAtMs === undefined && sinceMs <= task.status.appliedAtMs;
    return isDuring && casualtyOf(view, { service, task }, volume) !== undefined;
  });
  return away && info("not-restarted", `It starts again when volume ${away.name} is back in use.`);
}

/** The finding of a volume that is not failing over now. Its topic is the code of its obstacle. */
export function protectionOf(
  { view, nowMs, failovers }: ExplainContext,
  volume: Volume,
): TopicFinding | undefined {
  const { name, nodeId, standby } = volume;
  const { state, obstacle } = failoverStatusOf(view, volume, nowMs, failovers) ?? {};
  const about = (topic: string, finding: Finding) => ({ topic, finding, causeCodes: [volume.id] });
  if (state === "armed") {
    const to = namedNode(view, standby?.copy?.nodeId ?? "").name;
    return about(
      state,
      info("auto-failover", `Volume ${name} fails over by itself to node ${to}.`),
    );
  }
  if (obstacle === undefined) return undefined;
  const { code, text, isExpected } = obstacle;
  if (isNodeLost(view, nodeId) && isExpected !== true) {
    const advice = [`Start its node, or run \`swarm-node volume failover ${name}\`.`];
    const refusal = `Volume ${name} has not failed over. ${text}`;
    return about(code, problem("auto-failover", refusal, { advice }));
  }
  const finding = isExpected === true ? info : problem;
  const subject = `The automatic failover of volume ${name} is not armed.`;
  return about(code, finding("auto-failover", `${subject} ${text}`));
}

export function failingOver({ view }: ExplainContext, volume: Volume): Finding {
  const { name, nodeId, move, standby } = volume;
  const from = namedNode(view, nodeId);
  const to = namedNode(view, move?.toNodeId ?? standby?.lease?.standbyId ?? "");
  const step =
    operationOf(volume)?.type === "failover"
      ? `node ${to.name} is checking the copy`
      : `the leader waits until the lease of ${from.name} has run out`;
  const failure = move?.problem && `the last attempt failed: ${move.problem.message}`;
  const text = `Volume ${name} is failing over by itself from node ${from.name} to ${to.name}. No command is needed.`;
  return problem("failing-over", text, { details: [failure ?? step], related: [from, to] });
}

/** It does not name the lost node as related, because it would then hide in that node's alert. */
function failedOver(
  view: View,
  { name, nodeId, restoredFrom }: Volume,
  { fromNodeId, copyAtMs, fencedAtMs }: AutomaticFailover,
): Finding {
  const [from, to] = [namedNode(view, fromNodeId).name, namedNode(view, nodeId).name];
  const old = `${name} --node ${nodeArgument(view, fromNodeId)}`;
  const text =
    `Volume ${name} has failed over from node ${from} to ${to}. It lacks the writes between` +
    ` ${exactTimeText(copyAtMs)} and ${exactTimeText(fencedAtMs)} (${durationText(fencedAtMs - copyAtMs)}), which stay on ${from}.`;
  const advice = [
    `When ${from} is back, save them with \`swarm-node volume export ${old} -o later.tar\`, and run \`swarm-node volume rm ${old}\`. If it is gone: ${removalCommand(view, fromNodeId)}.`,
    `Until then, or until ${exactTimeText(fencedAtMs + FAILOVER_PAUSE_MS)}, the volume does not fail over again by itself.`,
  ];
  const details = restoredFrom
    ? [`revision ${restoredFrom.revision} had last run on the copy`]
    : [];
  return problem("failed-over", text, { details, advice, atMs: fencedAtMs });
}
