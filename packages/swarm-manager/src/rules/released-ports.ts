import type { ServiceSpec, Stack, View } from "@waggle/swarm-state";
import { routePortsOf } from "@waggle/swarm-state/internal";
import { contentOf, deployedServices, lastGoodOf } from "./stack-members.ts";

/**
 * The ports of routes that the stack's running deployment stops publishing, as when routes replace
 * a proxy. The proxy serves until the other services are ready, so these ports open for routes only
 * at the end. That is no conflict.
 */
export function releasedRoutePorts(view: View, stack: Stack | undefined): number[] {
  if (stack?.deployment.state !== "deploying") return [];
  const good = lastGoodOf(stack.history);
  // The earlier revision names the ports of removed services whose tasks are still stopping.
  const earlier = (good && view.get("revision", good.revisionId)?.spec.services) ?? [];
  const before = tcpPortsOf([...deployedServices(view, stack.name), ...earlier]);
  const kept = tcpPortsOf(contentOf(view, stack.deployment).services);
  if ([...before].every((port) => kept.has(port))) return [];
  const ofRoutes = [...view.list("node")].flatMap((node) => {
    const ports = routePortsOf(node);
    return ports === undefined ? [] : [ports.http, ports.https];
  });
  return [...new Set(ofRoutes)].filter((port) => before.has(port) && !kept.has(port));
}

function tcpPortsOf(services: readonly { readonly spec: ServiceSpec }[]): Set<number> {
  const ports = services
    .flatMap(({ spec }) => spec.endpoint?.ports ?? [])
    .filter(({ protocol, publishedPort }) => protocol === "tcp" && publishedPort !== 0);
  return new Set(ports.map(({ publishedPort }) => publishedPort));
}
