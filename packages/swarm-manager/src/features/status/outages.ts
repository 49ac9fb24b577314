// Which services the loss of each machine would interrupt, and whether they would come back.
import type { Service, Task, View } from "@waggle/swarm-state";
import { groupBy, routePortsOf, routesOf } from "@waggle/swarm-state/internal";
import { wouldBeReplaced } from "../../planner/failover/casualties.ts";
import { tryEachLast } from "../../planner/failover/each-last.ts";
import { Rehearsal, type Steps } from "../../planner/failover/rehearsal.ts";
import { serversAmong } from "../../planner/failover/stand-ins.ts";
import { dependsOnLoad } from "../../planner/node-filters.ts";
import { isActive } from "../../planner/task-predicates.ts";
import { pinnedVolumesOf } from "../../planner/volumes/pins.ts";
import type { RiskCode } from "../../rules/accepted-risks.ts";
import { hasFence } from "../../rules/failover.ts";
import { isNodeLost } from "../../rules/volume-advice.ts";
import type { LocalData } from "./data.ts";
import type { Scope, StatusContext } from "./scope.ts";

/** Most steps of a rehearsal are cheaper than a look at the clock. */
const STEPS_PER_PAUSE = 20;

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
  const { view, pause } = context;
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
  const rehearsal = new Rehearsal(view);
  for (const [nodeId, here] of confined) {
    const found = [];
    for (const { service, task } of here) {
      await pause();
      const volumes = pinnedVolumesOf(view, task);
      const reasons: Outage["reasons"][number][] = volumes.flatMap(
        ({ name }) => pins.get(name)?.exposure?.code ?? [],
      );
      // The status of a failover covers the room for its services, and a cluster needs no room.
      const failsOver = volumes.some(({ standby }) => standby?.settings?.failover !== undefined);
      found.push({
        service,
        task,
        reasons,
        needsRoom: !failsOver && !reasons.includes("cluster-member"),
      });
    }
    const asked = found.filter(({ needsRoom }) => needsRoom).map(({ task }) => task);
    const misfits = await runUntilLate(context, findMisfits(view, rehearsal, nodeId, asked));
    if (misfits === undefined) break;
    for (const { service, task, reasons } of found) {
      if (misfits.has(task)) reasons.push("no-other-node");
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
 * The tasks, of different services, that no other node would take. Each competes with the other
 * tasks of its node, and the scheduler may place these first.
 */
function* findMisfits(
  view: View,
  rehearsal: Rehearsal,
  nodeId: string,
  tasks: readonly Task[],
): Steps<Set<Task>> {
  const misfits = new Set<Task>();
  function* place(task: Task): Steps<void> {
    if (task.slot === 0 || !(yield* rehearsal.place(rehearsal.displace(task)))) misfits.add(task);
  }
  const competing = new Map<string, Task>();
  for (const task of tasks) {
    if (dependsOnLoad(task)) competing.set(task.serviceId, task);
    else yield* place(task);
  }
  if (competing.size === 0) return misfits;
  using _trial = rehearsal.trial();
  rehearsal.addFailovers([...view.listBy("volume", "node", nodeId)].filter(hasFence));
  const competes = (task: Task): boolean =>
    isActive(task) && dependsOnLoad(task) && pinnedVolumesOf(view, task).length === 0;
  yield* tryEachLast(rehearsal, {
    rivals: serversAmong(view, [...view.tasksOfNode(nodeId)].filter(competes)),
    groupOf: ({ serviceId }) => serviceId,
    groups: new Set(competing.keys()),
    *tryLast(serviceId) {
      const task = competing.get(serviceId);
      if (task !== undefined) yield* place(task);
    },
  });
  return misfits;
}

/** Resolves to `undefined` if the time runs out. */
async function runUntilLate<T>(
  { pause, isLate }: StatusContext,
  steps: Steps<T>,
): Promise<T | undefined> {
  while (!isLate()) {
    for (let count = 0; count < STEPS_PER_PAUSE; count++) {
      const step = steps.next();
      if (step.done === true) return step.value;
    }
    await pause();
  }
  return undefined;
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
