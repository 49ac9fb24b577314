// The problems that belong to no single object.
import { type View, type Volume, volumeNamed } from "@waggle/swarm-state";
import type { ManagerView } from "../../control/api.ts";
import { backupFindings } from "../../explain/backups.ts";
import { blockedPathFindings, blockedPathsOf } from "../../explain/blocked-paths.ts";
import type { ExplainContext } from "../../explain/context.ts";
import { failingWorkFinding } from "../../explain/failing-work.ts";
import { protectionOf } from "../../explain/failover.ts";
import { ingressFindings } from "../../explain/ingress.ts";
import { shortageFindings } from "../../explain/offsite-space.ts";
import { offsiteFindings, shrinkFindings } from "../../explain/offsite.ts";
import { stateFindings } from "../../explain/state-check.ts";
import type { FailingWork } from "../../loop/reconcilers.ts";
import { allConsumersOf } from "../../planner/volumes/consumers.ts";
import { isRiskAccepted } from "../../rules/accepted-risks.ts";
import { awaitingConfirmation, offsiteOf, offsiteProblem } from "../../rules/offsite.ts";
import { quorumOf, SAFE_MANAGERS } from "../../rules/quorum.ts";
import { causeCodesOfPaths } from "./causes.ts";
import { isLost } from "./lost-nodes.ts";
import { isProblem, type Problem } from "./problems.ts";

/** What an alert calls the obstacle of a failover, by its code. */
const OBSTACLE_NAMES: Readonly<Record<string, string>> = {
  age: "the copy is too old",
  cluster: "member of a cluster",
  damaged: "the copy is damaged",
  fence: "no fence",
  lease: "no lease",
  link: "broken link",
  lost: "did not happen",
  managers: "too few managers",
  "no-copy": "no copy",
  room: "too little capacity on the standby node",
  standby: "the standby node is away",
  stranded: "a service fits nowhere else",
};

/** The problems of backups, networks, the managers' state and the leader's background work. */
export function problemsOfSwarm(
  context: ExplainContext,
  managers: ReadonlyMap<string, ManagerView>,
  failingWork: readonly FailingWork[],
): Problem[] {
  return [
    ...failingWork.flatMap((work) => problemsOfWork(context.view, work)),
    ...backupProblems(context),
    ...offsiteProblems(context),
    ...shrinkProblems(context),
    ...shortageProblems(context),
    ...ingressProblems(context),
    ...pathProblems(context),
    ...stateDivergenceProblems(context, managers),
  ];
}

function problemsOfWork(view: View, work: FailingWork): Problem[] {
  const { reconciler, key } = work;
  // An alert about the webhook would have to go through that webhook.
  if (reconciler === "alerts" && key === "webhook") return [];
  // The key of some reconcilers names a node or a volume.
  const volume = view.get("volume", key) ?? volumeNamed(view, key);
  const nodeIds = [key, volume?.nodeId, volume?.move?.toNodeId, volume?.standby?.copy?.nodeId];
  const lostNodeId = nodeIds.find((id) => isLost(view.get("node", id ?? "")));
  const finding = failingWorkFinding(work);
  const subject = `background work (${reconciler})`;
  return [
    { key: `work/${reconciler}/failing`, subject, finding, causeCodes: [work.code], lostNodeId },
  ];
}

/**
 * One cause can disarm the failover of many volumes, so they share one alert. If that cause is a
 * lost node, it is the alert of that node.
 */
export async function failoverProblems(context: ExplainContext): Promise<Problem[]> {
  const { view } = context;
  const problems: Problem[] = [];
  for (const volume of view.listBy("volume", "state", "standby")) {
    const protection = protectionOf(context, volume);
    await context.pause();
    if (protection === undefined || !isProblem(protection.finding)) continue;
    const { topic, ...rest } = protection;
    if (isObstacleAccepted(view, volume, topic)) continue;
    problems.push({
      ...rest,
      key: `swarm/failover/${topic}`,
      subject: `automatic failover (${OBSTACLE_NAMES[topic] ?? topic})`,
      lostNodeId: lostNodeOfObstacle(view, volume, topic),
    });
  }
  return problems;
}

function lostNodeOfObstacle(view: View, { standby }: Volume, code: string): string | undefined {
  const { managers, away } = quorumOf(view);
  // Fewer than three managers are a cause of their own.
  if (code === "managers") {
    return managers.length < SAFE_MANAGERS ? undefined : away.find(isLost)?.id;
  }
  const standbyNode =
    code === "standby" ? view.get("node", standby?.copy?.nodeId ?? "") : undefined;
  return isLost(standbyNode) ? standbyNode?.id : undefined;
}

/** A failover that was due and did not happen is a problem, which nobody can accept. */
function isObstacleAccepted(view: View, { name }: Volume, code: string): boolean {
  if (code === "lost") return false;
  const services = allConsumersOf(view, name).flatMap(
    ({ serviceId }) => view.get("service", serviceId)?.spec ?? [],
  );
  return isRiskAccepted(services, code === "managers" ? "quorum" : "failover-not-armed");
}

function backupProblems(context: ExplainContext): Problem[] {
  const late = backupFindings(context).filter(isProblem);
  return late.map((finding) => ({ key: "swarm/backup/late", subject: "the swarm", finding }));
}

function offsiteProblems(context: ExplainContext): Problem[] {
  const offsite = offsiteOf(context.view);
  const code = offsite && offsiteProblem(offsite, context.nowMs);
  if (code === undefined) return [];
  const alert = { key: "swarm/backup/offsite", subject: "the swarm", causeCodes: [code] };
  return offsiteFindings(context).map((finding) => ({ ...alert, finding }));
}

/** Each further shrink gets a follow-up alert. */
function shrinkProblems(context: ExplainContext): Problem[] {
  const offsite = offsiteOf(context.view);
  const causeCodes = offsite ? awaitingConfirmation(offsite).map(({ name }) => name) : [];
  const alert = { key: "swarm/backup/shrunk", subject: "the swarm", causeCodes };
  return shrinkFindings(context).map((finding) => ({ ...alert, finding }));
}

function shortageProblems({ view }: ExplainContext): Problem[] {
  return shortageFindings(view).map(({ topic, ...rest }) => ({
    key: `swarm/backup/${topic}`,
    subject: "the swarm",
    ...rest,
  }));
}

function ingressProblems({ view }: ExplainContext): Problem[] {
  const key = "swarm/ingress/full";
  return ingressFindings(view).map((finding) => ({ key, subject: "the swarm", finding }));
}

/** One firewall rule can block the paths of all nodes, so they share one alert. */
function pathProblems({ view }: ExplainContext): Problem[] {
  const paths = blockedPathsOf(view);
  return blockedPathFindings(view, paths).map((finding) => {
    const causeCodes = causeCodesOfPaths(paths);
    return { key: "swarm/overlay/blocked", subject: "the swarm", finding, causeCodes };
  });
}

function stateDivergenceProblems(
  { view }: ExplainContext,
  managers: ReadonlyMap<string, ManagerView>,
): Problem[] {
  const [anyManager] = managers.values();
  return stateFindings(view, anyManager).map((finding) => {
    const causeCodes = finding.related.map(({ id }) => id);
    return { key: "swarm/state/differs", subject: "the swarm", finding, causeCodes };
  });
}
