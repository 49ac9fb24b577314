import type { ServiceSpec, Task } from "@waggle/swarm-state";
import { followsCompose, STACK_LABEL } from "@waggle/swarm-state/internal";
import { isDnsName } from "../../addressing/dns-name.ts";

/**
 * The name that Compose gives the container of a replica, such as `shop-web-2`. Empty if there is
 * none.
 */
export function composeNameOf(service: Task["service"], slot: number): string {
  const project = service.labels[STACK_LABEL];
  const isNamed = followsCompose(service) && slot > 0 && service.name.startsWith(`${project}_`);
  return isNamed ? `${service.name.replace(`${project}_`, `${project}-`)}-${slot}` : "";
}

/**
 * If a service of a Compose project has one replica, the names of that container are names of the
 * service too. They then lead to its virtual IP, so that a client that keeps the address, such as
 * nginx, still reaches the next task.
 */
export function namesOfOnlyReplica(spec: ServiceSpec): readonly string[] {
  const { mode, task } = spec;
  if (!followsCompose(spec) || mode.type !== "replicated" || mode.replicas > 1) return [];
  // A host name with a template is not a DNS name.
  return [...new Set([task.container.hostname, composeNameOf(spec, 1)])].filter(isDnsName);
}
