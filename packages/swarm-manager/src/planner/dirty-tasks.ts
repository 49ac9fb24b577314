import type { Annotations, Node, Service, Task, TaskSpec } from "@waggle/swarm-state";
import { routeChecksOf } from "@waggle/swarm-state/internal";
import { deepEqual } from "../internal/deep-equal.ts";
import { meetsConstraints } from "./placement.ts";
import { hostPortsOf } from "./task-predicates.ts";
import { hasOverlay, namesNetwork, networksOf } from "./task-networks.ts";
import { lacksPort } from "./task-relay.ts";

/** Whether {@link isTaskDirty} must compare more than the version of the task. */
export function isOutdated(service: Service, task: Task): boolean {
  return task.mustMove === true || task.specVersion !== service.specVersion;
}

/**
 * Whether the task must be replaced to apply the current spec of its service. If the version
 * differs, compares the task specs, host ports and route checks, so a changed scale, label or
 * update setting replaces nothing. If only the placement differs, the task stays while its node
 * meets the new constraints. A rebalance replaces tasks whose spec is up to date.
 */
export function isTaskDirty(service: Service, task: Task, node: Node | undefined): boolean {
  if (!isOutdated(service, task)) return false;
  if (task.mustMove === true) return true;
  if (!deepEqual(task.hostPorts ?? [], hostPortsOf(service.spec))) return true;
  if (node !== undefined && hasNetworking(node) && lacksNetwork(service, task)) return true;
  if (lacksPort(service, task) || !hasSameChecks(task.service, service.spec)) return true;
  const wanted = service.spec.task;
  const difference = differenceOf(task.spec, wanted);
  if (difference !== "placement") return difference === "other";
  return node?.id !== task.nodeId || !meetsConstraints(node, wanted);
}

/**
 * Whether both have the same route checks. A new check replaces the tasks. Otherwise a wrong path
 * would show only after the next crash, when no task is left.
 */
export function hasSameChecks(a: Annotations, b: Annotations): boolean {
  const requestsOf = (annotations: Annotations): unknown =>
    routeChecksOf(annotations).map(({ url, port, isH2c }) => [url, port, isH2c]);
  return deepEqual(requestsOf(a), requestsOf(b));
}

function hasNetworking(node: Node): boolean {
  return hasOverlay(node) || node.description?.engine.relay !== undefined;
}

/**
 * Whether the task lacks a network of its service. A container is connected to its networks when it
 * is created. Networks that it no longer needs do no harm, and a retired ingress network is as good
 * as the current one.
 */
function lacksNetwork(service: Service, task: Task): boolean {
  const own = task.relayNetworkIds ?? task.addresses?.map(({ networkId }) => networkId) ?? [];
  const isInIngress = own.some((id) => !namesNetwork(task.spec, id));
  return networksOf(service.spec.task, service).some(
    (id) => !own.includes(id) && (namesNetwork(service.spec.task, id) || !isInIngress),
  );
}

/** `placement`: nothing else differs. */
type Difference = "none" | "placement" | "other";

/**
 * Caches comparisons by the wanted spec, then by the other. Specs are frozen, so the result cannot
 * change. Both keys are weak: otherwise each spec would keep its successor, and one old task all
 * later specs of its service.
 */
const compared = new WeakMap<TaskSpec, WeakMap<TaskSpec, Difference>>();

/** Whether both specs mean the same. */
export function hasSameSpec(spec: TaskSpec, wanted: TaskSpec): boolean {
  return differenceOf(spec, wanted) === "none";
}

function differenceOf(spec: TaskSpec, wanted: TaskSpec): Difference {
  if (spec === wanted) return "none";
  const known = compared.getOrInsertComputed(wanted, () => new WeakMap());
  return known.getOrInsertComputed(spec, () => compare(comparable(spec), comparable(wanted)));
}

function compare(spec: TaskSpec, wanted: TaskSpec): Difference {
  const { placement } = wanted;
  if (!deepEqual({ ...spec, placement }, wanted)) return "other";
  return deepEqual(spec.placement, placement) ? "none" : "placement";
}

/**
 * Normalizes a spec for comparison. Docker's clients add the tag `latest` to an image without a
 * tag, even when they only scale a service. Credentials and the copy of the image are ignored,
 * because a new login must not replace tasks.
 */
function comparable(spec: TaskSpec): TaskSpec {
  const { image } = spec.container;
  const tagged = /@|:[^/]*$/.test(image) ? image : `${image}:latest`;
  const ignored = { registryAuth: undefined, imageCopy: undefined };
  return { ...spec, container: { ...spec.container, ...ignored, image: tagged } };
}
