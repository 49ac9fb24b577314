import type { Node, Service, Task, TaskSpec, View } from "@waggle/swarm-state";
import { executorFor, offersOverlay, routesOf, targetPortsOf } from "@waggle/swarm-state/internal";
import { type Capability, isEncryptedBySwarm } from "./network-needs.ts";
import { hasPlatform, meetsConstraints } from "./placement.ts";
import { hasOverlay, networksOf } from "./task-networks.ts";

const OVERLAY =
  "overlay networks, which the service uses: `swarm-node doctor network` names what a node lacks for them";

/**
 * What a task with networks or published ports needs from a node: overlay networks, or a relay in
 * their place.
 */
export function overlayOrRelay(view: View, spec: TaskSpec): Capability {
  if (!canUseRelay(view, spec)) return { isOffered: offersOverlay, name: OVERLAY };
  const hasNetworks = (spec.networks ?? []).length > 0;
  let isAllowed: boolean | undefined;
  return {
    isOffered: (engine) =>
      offersOverlay(engine) ||
      // Tasks in overlay networks cannot reach tasks behind relays, so a service does not use both
      // kinds of nodes.
      (engine.relay !== undefined && (isAllowed ??= !hasNetworks || !fitsOverlayNode(view, spec))),
    name: OVERLAY,
  };
}

/** Whether the spec allows nodes without overlay networks. */
export function canUseRelay(view: View, { container, networks = [] }: TaskSpec): boolean {
  // Only processes get the variables that replace the names of services.
  if (executorFor(container.image) !== "process") {
    return networks.length === 0 && (container.engineNetwork ?? "bridge") === "bridge";
  }
  // Without a network namespace, a process can be neither isolated nor given addresses of its own.
  return networks.every(({ networkId }) => {
    const spec = view.get("network", networkId)?.spec;
    if (spec === undefined) return true;
    return (
      !spec.internal && spec.ipv6 !== true && (spec.encrypted !== true || isEncryptedBySwarm(spec))
    );
  });
}

/**
 * Whether a node with overlay networks meets the constraints of the spec, even if it is unavailable
 * now.
 */
export function fitsOverlayNode(view: View, spec: TaskSpec): boolean {
  for (const node of view.listBy("node", "mode", "overlay")) {
    if (meetsConstraints(node, spec) && hasPlatform(node, spec)) return true;
  }
  return false;
}

/** The fields that a task gets together with its node, besides its addresses. */
export function relayFieldsOf(
  { spec }: Task,
  { node, service }: { readonly node: Node; readonly service: Service | undefined },
): Pick<Task, "relayNetworkIds" | "targetPorts"> {
  const networkIds = networksOf(spec, service);
  if (networkIds.length === 0) return {};
  const isRelayed = !hasOverlay(node);
  const needsPorts = isRelayed || executorFor(spec.container.image) === "process";
  const targetPorts = needsPorts
    ? targetPortsOf(spec, service?.spec.endpoint, service && routesOf(service))
    : [];
  return {
    ...(isRelayed && { relayNetworkIds: networkIds }),
    ...(targetPorts.length > 0 && { targetPorts }),
  };
}

/**
 * Whether the task lacks a port of its service. A task learns its ports when it starts. Ports that
 * it no longer needs do no harm, except for the main one.
 */
export function lacksPort(service: Service, { targetPorts: own }: Task): boolean {
  if (own === undefined) return false;
  return targetPortsOf(service.spec.task, service.spec.endpoint, routesOf(service)).some(
    ({ protocol, port }, index) =>
      (index === 0 && port !== own[0]?.port) ||
      !own.some((other) => other.protocol === protocol && other.port === port),
  );
}
