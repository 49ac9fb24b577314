import type { Annotations, Task, View } from "@waggle/swarm-state";
import { groupBy, localVolumesOf } from "@waggle/swarm-state/internal";
import { clusterOfService } from "../planner/clusters/lookup.ts";
import { clusterMembers, isMissing, type ClusterMember } from "../planner/clusters/members.ts";
import { isAvailable, wasAssigned } from "../planner/task-predicates.ts";
import { pinnedVolumesOf } from "../planner/volumes/pins.ts";
import { namedNode } from "../rules/format.ts";
import { info } from "./context.ts";
import type { Finding } from "./explanation.ts";

/** What endangers the quorum of these services' clusters. */
export function explainClusters(view: View, services: Iterable<Annotations>): Finding[] {
  return clustersOf(view, services).flatMap((members) => [
    ...explainMissingMembers(members),
    ...explainSharedNodes(view, members),
  ]);
}

/** Why clusters cannot do without the node now. */
export function explainClustersOnNode(view: View, nodeId: string): Finding[] {
  const services = Array.from(view.tasksOfNode(nodeId), ({ service }) => service);
  return clustersOf(view, services).flatMap((members) => {
    const shared = explainSharedNodes(view, members).filter(
      ({ related }) => related[0]?.id === nodeId,
    );
    const here = members.filter((each) => !isMissing(each) && each.running?.nodeId === nodeId);
    const missing = members.filter(isMissing);
    if (here.length === 0 || missing.length === 0) return shared;
    const text = `Node ${namedNode(view, nodeId).name} runs ${namesOf(here)}, whose cluster already lacks ${namesOf(missing)}. Without this node, the cluster may lose its quorum.`;
    return [info("cluster-member-missing", text, { advice: adviceFor(missing) }), ...shared];
  });
}

export function explainMissingMembers(members: readonly ClusterMember[]): Finding[] {
  const missing = members.filter(isMissing);
  const others = members.filter((member) => !isMissing(member));
  if (missing.length === 0 || others.length === 0) return [];
  const text = `The cluster of ${namesOf(others)} lacks ${namesOf(missing)}. No running member is replaced meanwhile.`;
  return [info("cluster-member-missing", text, { advice: adviceFor(missing) })];
}

/** The nodes that have several members, and without which no majority is left. */
export function explainSharedNodes(view: View, members: readonly ClusterMember[]): Finding[] {
  const taskOf = ({ live }: ClusterMember): Task | undefined =>
    live.findLast(wasAssigned) ?? live.at(-1);
  const byNode = groupBy(members, (member) => {
    const task = taskOf(member);
    if (task === undefined) return "";
    return wasAssigned(task) ? task.nodeId : (pinnedVolumesOf(view, task)[0]?.nodeId ?? "");
  });
  return [...byNode].flatMap(([nodeId, here]) => {
    if (nodeId === "" || here.length < Math.max(2, members.length / 2)) return [];
    const node = namedNode(view, nodeId);
    const text = `${namesOf(here)} share the node ${node.name}, so their cluster loses its quorum if that node fails.`;
    const hasSpareNode = [...view.list("node")].some(
      (each) => isAvailable(each) && !byNode.has(each.id),
    );
    const advice = [
      howToSeparate(
        here.flatMap((member) => taskOf(member) ?? []),
        hasSpareNode,
      ),
    ];
    return [info("cluster-shares-node", text, { advice, related: [node] })];
  });
}

function howToSeparate(tasks: readonly Task[], hasSpareNode: boolean): string {
  const volumes = tasks.flatMap(localVolumesOf);
  const shared = volumes.find((name, at) => volumes.indexOf(name) < at);
  if (shared !== undefined) {
    return `The volume ${shared} keeps them together. If they only read it, mount secrets instead, or choose \`files\` in \`x-folders\` for a relative path. Otherwise give each member its own volume.`;
  }
  const first = hasSpareNode ? "If its constraints and paths allow it," : "Add a machine, and then";
  const volume = volumes.at(-1);
  return volume === undefined
    ? `${first} place a member on another node.`
    : `${first} move a member: \`swarm-node volume move ${volume} NODE\`.`;
}

function clustersOf(view: View, services: Iterable<Annotations>): ClusterMember[][] {
  const byCluster = groupBy(services, (service) => clusterOfService(view, service));
  return Array.from(byCluster.values(), ([service]) => clusterMembers(view, service));
}

function adviceFor([first]: readonly ClusterMember[]): string[] {
  return [`Bring it back first: \`swarm-node explain service ${first?.service ?? ""}\`.`];
}

function namesOf(members: readonly ClusterMember[]): string {
  return members.map(({ name }) => name).join(", ");
}
