import type { Node, Service, View } from "@waggle/swarm-state";
import { clusterOf, groupBy } from "@waggle/swarm-state/internal";
import { serviceViews } from "../../control/service-view.ts";
import { chunksOf } from "../../internal/chunks.ts";
import { namedNode } from "../../rules/format.ts";
import { quorumOf } from "../../rules/quorum.ts";
import { isNodeLost } from "../../rules/volume-advice.ts";
import type { Concern, MachineLoss, SwarmStatus, WorkingCount } from "./api.ts";
import { findData, type LocalData, lossOf } from "./data.ts";
import { STATUS_ENTRIES_MAX } from "./limits.ts";
import { findOutages, type Outage } from "./outages.ts";
import { listProblems } from "./problems.ts";
import type { Risk } from "./risk.ts";
import { scanProblems } from "./scan.ts";
import { type Scope, scopeOf, stackNameOf } from "./scope.ts";
import type { StatusContext, StatusRequest } from "./scope.ts";
import { findStackRisks } from "./stack-risks.ts";
import { findSwarmRisks } from "./swarm-risks.ts";

/** The services whose tasks are counted between two pauses. */
const COUNTED_SERVICES_MAX = 20;

/** @throws ControlError `not-found`, `permission-denied` */
export async function computeStatus(
  context: StatusContext,
  request: StatusRequest,
): Promise<SwarmStatus> {
  const { view, nowMs } = context;
  const scope = scopeOf(view, request);
  const data = await findData(context, scope);
  // If the time runs out, the problems matter more than the predictions.
  const found = await scanProblems(context, scope, data);
  const outages = await findOutages(context, scope, data);
  const { problems, risks } = await listProblems(context, scope, {
    found,
    data,
    risks: [
      ...findSwarmRisks(context, scope, data),
      ...(await findStackRisks(context, scope, { data, outages })),
    ],
  });
  const losses = await machineLosses(context, data, outages);
  const lists = [problems, risks, losses, ...losses.flatMap((each) => [each.services, each.data])];
  const readyNodes = [...view.list("node")].filter(({ status }) => status.state === "ready");
  const quorum = quorumOf(view);
  const backupAtMs = clusterOf(view)?.lastBackup?.atMs;
  return {
    nodes: countWorking(context, readyNodes, view.count("node")),
    managers: countWorking(context, quorum.working, quorum.managers.length),
    services: await countServices(context, scope),
    backupAgeMs: backupAtMs === undefined ? undefined : Math.max(0, Math.round(nowMs - backupAtMs)),
    problems: cut(problems),
    risks: cut(risks.filter(({ isAccepted }) => !isAccepted)).map(concernOf),
    accepted: cut(risks.filter(({ isAccepted }) => isAccepted)).map(concernOf),
    losses: cut(losses).map((each) => ({
      ...each,
      services: cut(each.services),
      data: cut(each.data),
    })),
    isComplete: !context.isLate() && lists.every(({ length }) => length <= STATUS_ENTRIES_MAX),
  };
}

function cut<T>(items: readonly T[]): T[] {
  return items.slice(0, STATUS_ENTRIES_MAX);
}

function concernOf({ code, stack, text, advice }: Risk): Concern {
  return { code, stack, text, advice };
}

function countWorking(
  { live }: StatusContext,
  ready: readonly Node[],
  total: number,
): WorkingCount {
  return { working: ready.filter(({ id }) => !live.hasFailedUnmarked(id)).length, total };
}

async function countServices(context: StatusContext, scope: Scope): Promise<WorkingCount> {
  const { view, live, pause } = context;
  const servers = scope.services.filter(({ jobStatus }) => jobStatus === undefined);
  const hasLostTask = ({ id }: Service): boolean =>
    !live.hasQuorum &&
    [...view.listBy("task", "running", id)].some(({ nodeId }) => live.hasFailedUnmarked(nodeId));
  let working = 0;
  for (const part of chunksOf(servers, COUNTED_SERVICES_MAX)) {
    for (const each of serviceViews(view, part)) {
      const { service, runningTasks, completedTasks, desiredTasks } = each;
      if (runningTasks + completedTasks >= desiredTasks && !hasLostTask(service)) working++;
    }
    await pause();
  }
  return { working, total: servers.length };
}

async function machineLosses(
  context: StatusContext,
  data: readonly LocalData[],
  outages: readonly Outage[],
): Promise<MachineLoss[]> {
  const { view, live } = context;
  const quorum = quorumOf(view);
  const needed = quorum.working.map(({ id }) => id).filter((id) => quorum.needs(id));
  const dataByNode = groupBy(data, ({ nodeId }) => nodeId);
  const outagesByNode = groupBy(outages, ({ nodeId }) => nodeId);
  const losses: MachineLoss[] = [];
  for (const nodeId of new Set([...needed, ...dataByNode.keys(), ...outagesByNode.keys()])) {
    const losesQuorum = needed.includes(nodeId);
    const isStuck = losesQuorum || !live.hasQuorum;
    const services = (outagesByNode.get(nodeId) ?? []).map(({ service: { spec }, reasons }) => ({
      name: spec.name,
      stack: stackNameOf(spec),
      reasons: [...(isStuck ? ["quorum"] : []), ...withoutPlacement(view, reasons)],
    }));
    const lost = new Map(dataByNode.get(nodeId)?.map((each) => [each.name, each]));
    losses.push({
      node: namedNode(view, nodeId),
      isDown: isNodeLost(view, nodeId) || live.hasFailedUnmarked(nodeId),
      losesQuorum,
      services: services.sort(byName),
      data: Array.from(lost.values(), (each) => lossOf(context, each)).sort(byName),
    });
    await context.pause();
  }
  const ranked = losses.map((loss) => ({ loss, cost: costOf(loss) }));
  return ranked
    .sort((a, b) => b.cost - a.cost || byName(a.loss.node, b.loss.node))
    .map(({ loss }) => loss);
}

/** With one node, placement is no reason of its own. */
function withoutPlacement(view: View, reasons: Outage["reasons"]): Outage["reasons"] {
  if (view.count("node") > 1) return reasons;
  return reasons.filter((code) => code !== "no-other-node" && code !== "one-route-node");
}

/** Orders machines: by what would be lost for good or stay stopped, and then by the rest. */
function costOf({ losesQuorum, services, data }: MachineLoss): number {
  const isSevere =
    losesQuorum ||
    services.some(({ reasons }) => reasons.length > 0) ||
    data.some(({ survivor }) => survivor === undefined);
  return isSevere ? 2 : Number(data.length > 0);
}

function byName(a: { readonly name: string }, b: { readonly name: string }): number {
  return a.name < b.name ? -1 : Number(a.name > b.name);
}
