// Which services the loss of each machine would interrupt, and whether they would come back.
import type { Service, Task, View } from "@waggle/swarm-state";
import { groupBy, routePortsOf, routesOf } from "@waggle/swarm-state/internal";
import { wouldBeReplaced } from "../../planner/failover/casualties.ts";
import { Rehearsal } from "../../planner/failover/room.ts";
import { serversAmong } from "../../planner/failover/stand-ins.ts";
import { dependsOnLoad } from "../../planner/node-filters.ts";
import { isActive } from "../../planner/task-predicates.ts";
import { pinnedVolumesOf } from "../../planner/volumes/pins.ts";
import type { RiskCode } from "../../rules/accepted-risks.ts";
import { hasFence } from "../../rules/failover.ts";
import { isNodeLost } from "../../rules/volume-advice.ts";
import type { LocalData } from "./data.ts";
import type { Scope, StatusContext } from "./scope.ts";

/** A service that depends on one node. */
export interface Outage {
  readonly service: Service;
  readonly nodeId: string;
  /** Why it would not come back by itself, even with a quorum. Empty if it would. */
  readonly reasons: readonly (RiskCode | "cluster-member")[];
}

/** A service with all its tasks on one node. */
interface Confined {
  readonly service: Service;
  readonly task: Task;
}

export async function findOutages(
  context: StatusContext,
  scope: Scope,
  data: readonly LocalData[],
): Promise<Outage[]> {
  const { view, pause, isLate } = context;
  const pins = new Map(data.flatMap((each) => (each.pin ? [[each.name, each] as const] : [])));
  const confined = new Map<string, Confined[]>();
  for (const service of scope.services) {
    await pause();
    const task = service.jobStatus === undefined ? confinedTaskOf(view, service) : undefined;
    if (task !== undefined) {
      confined.getOrInsertComputed(task.nodeId, () => []).push({ service, task });
    }
  }
  const outages: Outage[] = [];
  for (const [nodeId, here] of confined) {
    for (const { service, task } of here) {
      if (isLate()) break;
      const volumes = pinnedVolumesOf(view, task);
      const reasons: Outage["reasons"][number][] = volumes.flatMap(
        ({ name }) => pins.get(name)?.exposure?.code ?? [],
      );
      // The status of a failover covers the room for its services, and a cluster needs no room.
      const failsOver = volumes.some(({ standby }) => standby?.settings?.failover !== undefined);
      const isCovered = failsOver || reasons.includes("cluster-member");
      if (!isCovered && !(await fitsElsewhere(context, task))) reasons.push("no-other-node");
      if (staysStopped(view, service, task)) reasons.push("not-restarted");
      outages.push({ service, nodeId, reasons: [...new Set(reasons)] });
    }
  }
  return merge([...outages, ...(await routeOutages(context, scope))]);
}

/** One of the service's tasks, if all of them are on the same node. */
function confinedTaskOf(view: View, service: Service): Task | undefined {
  let first: Task | undefined;
  for (const task of view.tasksOfService(service.id)) {
    if (!isActive(task) || isNodeLost(view, task.nodeId)) continue;
    if (task.nodeId !== (first ??= task).nodeId) return undefined;
  }
  return first;
}

/**
 * Whether another node would take the task. It competes with the other tasks of its node, and the
 * scheduler may place these first.
 */
async function fitsElsewhere({ view, pause }: StatusContext, task: Task): Promise<boolean> {
  await pause();
  if (task.slot === 0) return false;
  const rehearsal = new Rehearsal(view);
  const displace = async (displaced: Task): Promise<boolean> => {
    const steps = rehearsal.displaceInSteps(displaced);
    for (;;) {
      const step = steps.next();
      if (step.done === true) return step.value;
      await pause();
    }
  };
  if (dependsOnLoad(task)) {
    rehearsal.addFailovers([...view.listBy("volume", "node", task.nodeId)].filter(hasFence));
    const competes = (other: Task): boolean =>
      isActive(other) &&
      other.serviceId !== task.serviceId &&
      dependsOnLoad(other) &&
      pinnedVolumesOf(view, other).length === 0;
    for (const other of serversAmong(view, [...view.tasksOfNode(task.nodeId)].filter(competes))) {
      await displace(other);
    }
  }
  return displace(task);
}

function staysStopped(view: View, service: Service, task: Task): boolean {
  return task.spec.restart.condition === "none" && !wouldBeReplaced(view, service, task);
}

/** If only one node serves routes, each service with a route depends on it. */
async function routeOutages({ view, pause }: StatusContext, scope: Scope): Promise<Outage[]> {
  const serving: string[] = [];
  for (const node of view.list("node")) {
    await pause();
    if (node.status.state === "down" || routePortsOf(node) === undefined) continue;
    if (serving.push(node.id) > 1) return [];
  }
  const [nodeId] = serving;
  if (nodeId === undefined) return [];
  return scope.services
    .filter((service) => routesOf(service).length > 0)
    .map((service) => ({ service, nodeId, reasons: ["one-route-node"] }));
}

/** Leaves one entry for each service and node. */
function merge(outages: readonly Outage[]): Outage[] {
  const groups = groupBy(outages, ({ service, nodeId }) => `${service.id}/${nodeId}`);
  return Array.from(groups.values(), (group) => ({
    ...group[0],
    reasons: group.flatMap(({ reasons }) => reasons),
  }));
}
