import type { Node, Service, View } from "@waggle/swarm-state";
import { missingCapability } from "../capabilities.ts";
import { blockingConditionOn } from "../node-conditions.ts";
import { hasPlatform, meetsConstraints } from "../placement.ts";
import { type Replica, toReplica } from "../replicas.ts";
import { isTaskDirty } from "../dirty-tasks.ts";
import { hostPortsOf, isReplacementDeferred } from "../task-predicates.ts";
import { networksOf } from "../task-networks.ts";
import { decideInRun, type Decision, type Mode } from "./mode.ts";

/** One replica on each node that can run it. */
export const globalMode: Mode = onEachNode(decideOnNode);

/**
 * One replica on each node that can run it, which runs until it has completed. New nodes run it
 * too.
 */
export const globalJobMode: Mode = onEachNode((view, service, replica) => {
  const decision = decideOnNode(view, service, replica);
  return decision === "run" ? decideInRun(service, replica) : decision;
});

/** A mode that decides on the replicas that have tasks, and on new ones for the other nodes. */
function onEachNode(decide: typeof decideOnNode): Mode {
  return {
    decideAll(view, service, replicas) {
      const decisions = replicas.map((each) => [each, decide(view, service, each)] as const);
      const known = new Set(replicas.map((replica) => replica.nodeId));
      for (const { id } of view.list("node")) {
        if (known.has(id)) continue;
        const replica = toReplica(service, { slot: 0, nodeId: id }, []);
        if (decide(view, service, replica) === "run") decisions.push([replica, "run"]);
      }
      return decisions;
    },
    decideOne: decide,
  };
}

/**
 * What to do with the replica on its node, which depends on the state of the node and on the spec.
 */
function decideOnNode(view: View, service: Service, replica: Replica): Decision {
  const node = view.get("node", replica.nodeId);
  if (node === undefined) return "remove";
  const { availability } = node.spec;
  if (availability === "drain") return "stop";
  if (node.status.state === "down") return isReplacementDeferred(node) ? "keep" : "stop";
  if (availability === "pause") return "keep";
  if (!isWanted(node, service)) return "stop";
  const { task: spec } = service.spec;
  // A new task could not start. An update passes the node, and comes back to it later.
  if (blockingConditionOn(node, spec, networksOf(spec, service)) !== undefined) return "keep";
  const task = { spec, hostPorts: hostPortsOf(service.spec) };
  if (missingCapability(node, task, service, view) === undefined) return "run";
  // A Docker Engine is unavailable for a moment during its upgrade. Keep its tasks, unless they are
  // outdated.
  return replica.live.some((task) => isTaskDirty(service, task, node)) ? "stop" : "keep";
}

/**
 * Whether the service should run on the node. A node's attributes are known only after its first
 * session.
 */
function isWanted(node: Node, { spec: { task } }: Service): boolean {
  return node.description !== undefined && meetsConstraints(node, task) && hasPlatform(node, task);
}
