import type { Annotations, Node, View } from "@waggle/swarm-state";
import { NO_RESOURCES, portKey } from "@waggle/swarm-state/internal";
import { createConstraintMatcher, parseConstraint } from "../planner/constraints.ts";
import { freeUnits, unitsOf } from "../planner/generic-resources.ts";
import { blockingConditionOn } from "../planner/node-conditions.ts";
import type { FilteredTask } from "../planner/node-filters.ts";
import type { NodeFilter, UsedNode } from "../planner/node-usage.ts";
import { nodeFor } from "../planner/placement.ts";
import { networksOf } from "../planner/task-networks.ts";
import { bytesText, pluralize, cpusText, nodeArgument, shellQuote } from "../rules/format.ts";
import { howToChange } from "./advice.ts";
import { componentName } from "./conditions.ts";

/** One reason why a node cannot run a task. */
export interface PlacementObstacle {
  /** A short phrase, the same for all nodes that have this obstacle. */
  readonly text: string;
  /** How to remove the obstacle on this node, as a sentence fragment. */
  readonly remedy: string;
  /** The missing share of a resource, from 0 to 1. */
  readonly shortage?: number;
  /** The external volume that the node lacks. */
  readonly externalVolume?: string;
}

/** A task, and a node that it is tried on. */
export interface PlacementAttempt {
  readonly view: View;
  readonly task: FilteredTask;
  readonly service: Annotations;
  readonly usage: UsedNode;
}

/** Lists the reasons why a node fails a scheduler filter. */
export function obstaclesOf(
  filter: NodeFilter,
  attempt: PlacementAttempt,
): readonly PlacementObstacle[] {
  const { task, usage } = attempt;
  switch (filter.name) {
    case "volume":
      return [{ text: filter.explain("this node"), ...volumeRemedy(filter, attempt) }];
    case "shared-volume":
      return [
        {
          text: filter.details ?? "",
          remedy: "change one of these services, since they must run on one node",
        },
      ];
    case "availability":
      return availabilityObstacles(attempt);
    case "conditions":
      return conditionObstacles(attempt);
    case "units": {
      const remedy =
        "add units with its option `--node-generic-resource`, or remove the reservation";
      return [{ text: filter.details ?? "", remedy }];
    }
    case "resources":
      return shortages(attempt);
    case "capability": {
      // The details of a finding name only the first obstacle of each node.
      const text = filter.details ?? "";
      return [{ text, remedy: `add what it lacks (it has ${text})` }];
    }
    case "constraints":
      return task.spec.placement.constraints
        .filter(
          (constraint) => !createConstraintMatcher([constraint])(nodeFor(usage.node, task.spec)),
        )
        .map((constraint) => unmetConstraint(constraint, attempt));
    case "platform":
      return [wrongPlatform(nodeFor(usage.node, task.spec), attempt)];
    case "host-ports":
      return portsInUse(attempt);
    case "max-replicas": {
      const { maxReplicasPerNode: limit } = task.spec.placement;
      const command = `update --replicas-max-per-node ${limit + 1} ${attempt.service.name}`;
      const edit = `set \`deploy.placement.max_replicas_per_node: ${limit + 1}\``;
      const text = `limit of ${pluralize(limit, "task")} per node reached`;
      return [{ text, remedy: `raise the limit (${howToChange(attempt.service, command, edit)})` }];
    }
    case "addresses": {
      const remedy = "remove tasks from the network, or use one with a larger subnet";
      return [{ text: filter.explain(""), remedy }];
    }
  }
}

const NOT_READY = {
  down: "down",
  disconnected: "restarting",
  unknown: "no session with a manager",
} as const;

function availabilityObstacles({ view, usage: { node } }: PlacementAttempt): PlacementObstacle[] {
  const name = nodeArgument(view, node.id);
  const { availability } = node.spec;
  const found: PlacementObstacle[] = [];
  if (node.status.state !== "ready") {
    found.push({
      text: NOT_READY[node.status.state],
      remedy: `start it or repair its connection (see \`swarm-node explain node ${name}\`)`,
    });
  }
  if (availability !== "active") {
    found.push({
      text: availability === "drain" ? "drained" : "paused",
      remedy: `make it active (\`swarm-node node update --availability active ${name}\`)`,
    });
  }
  return found;
}

function volumeRemedy(
  { externalVolume }: NodeFilter,
  { view, usage }: PlacementAttempt,
): Omit<PlacementObstacle, "text"> {
  if (externalVolume === undefined) return { remedy: "see `swarm-node volume ls`" };
  const restore = `swarm-node volume import ${externalVolume} FILE --node ${nodeArgument(view, usage.node.id)}`;
  const remedy = `restore an export (\`${restore}\`), or start empty (\`docker volume create ${externalVolume}\` there)`;
  return { remedy, externalVolume };
}

function conditionObstacles({
  view,
  task,
  usage: { node },
}: PlacementAttempt): PlacementObstacle[] {
  const networkIds = networksOf(task.spec, view.get("service", task.serviceId));
  const condition = blockingConditionOn(node, task.spec, networkIds);
  if (condition === undefined) return [];
  const remedy = `solve the problem (see \`swarm-node explain node ${nodeArgument(view, node.id)}\`)`;
  return [{ text: `problem with ${componentName(view, condition)}`, remedy }];
}

type AmountFormatter = (amount: number, round?: (value: number) => number) => string;

function shortages({ task, usage }: PlacementAttempt): PlacementObstacle[] {
  const { reservations } = task.spec;
  const total = usage.node.description?.resources ?? NO_RESOURCES;
  const found: PlacementObstacle[] = [];
  const check = (wanted: number, all: number, used: number, show: AmountFormatter) => {
    const free = Math.max(0, all - used);
    if (used + wanted <= all) return;
    const release = wanted <= all ? `free ${show(used + wanted - all, Math.ceil)}` : "";
    const lower = free > 0 ? `reserve at most ${show(free, Math.floor)}` : "reserve none";
    found.push({
      text: `less than ${show(wanted)} free`,
      remedy: release === "" ? lower : `${release}, or ${lower}`,
      shortage: wanted === 0 ? 0 : 1 - free / wanted,
    });
  };
  check(reservations.nanoCpus, total.nanoCpus, usage.nanoCpus, cpusText);
  const memoryText: AmountFormatter = (bytes, round) => `${bytesText(bytes, round)} of memory`;
  check(reservations.memoryBytes, total.memoryBytes, usage.memoryBytes, memoryText);
  for (const { kind, count } of reservations.generic ?? []) {
    const all = unitsOf(usage.node, kind);
    const used = all - freeUnits(usage.node, usage.generic, kind).count;
    // Another filter reports nodes that have too few units in all.
    if (all >= count) check(count, all, used, (units) => `${pluralize(units, "unit")} of ${kind}`);
  }
  return found;
}

function unmetConstraint(
  constraint: string,
  { view, usage, service }: PlacementAttempt,
): PlacementObstacle {
  const text = `constraint ${constraint} not met`;
  const { key = "", operator, value = "" } = parseConstraint(constraint) ?? {};
  const label = /^node\.labels\.(.+)/i.exec(key)?.[1];
  if (label === undefined) {
    const command = `update --constraint-rm ${shellQuote(constraint)} ${service.name}`;
    const how = howToChange(service, command, "change `deploy.placement.constraints`");
    return { text, remedy: `remove the constraint (${how})` };
  }
  const change =
    operator === "=="
      ? `--label-add ${shellQuote(`${label}=${value}`)}`
      : `--label-rm ${shellQuote(label)}`;
  const command = `swarm-node node update ${change} ${nodeArgument(view, usage.node.id)}`;
  return { text, remedy: `change its labels (\`${command}\`)` };
}

function wrongPlatform(
  { description }: Node,
  { task: { spec }, service }: PlacementAttempt,
): PlacementObstacle {
  const show = ({ os = "", architecture = "" } = {}): string =>
    `${os || "any"}/${architecture || "any"}`;
  const own = show(description?.platform);
  const command = `update --image IMAGE --platform ${own} ${service.name}`;
  return {
    text: `platform is not ${spec.placement.platforms.map(show).join(" or ")}`,
    remedy: `use an image for ${own} (${howToChange(service, command, "change `image` or `platform`")})`,
  };
}

function portsInUse({ view, task, usage }: PlacementAttempt): PlacementObstacle[] {
  return (task.hostPorts ?? [])
    .filter((port) => port.publishedPort !== 0 && usage.hostPorts.has(portKey(port)))
    .map((port) => {
      const user = [...view.tasksOfNode(usage.node.id)].find(
        (other) =>
          other.status.state === "running" &&
          other.hostPorts?.some((used) => portKey(used) === portKey(port)),
      );
      return {
        text: `host port ${port.publishedPort}/${port.protocol} is in use`,
        remedy: `publish another port, or stop the task${user ? ` of ${user.service.name}` : ""} that uses it`,
      };
    });
}
