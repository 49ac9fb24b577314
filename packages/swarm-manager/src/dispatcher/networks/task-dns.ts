import type { NetworkMember, Task } from "@waggle/swarm-state";
import { isDnsName } from "../../addressing/dns-name.ts";

/** What the DNS servers of the nodes must know of a task, besides its name. */
export function dnsOf(task: Task): Pick<NetworkMember, "aliases" | "resolvers"> {
  const shortId = task.status.container?.containerId.slice(0, 12) ?? "";
  const { servers = [] } = task.spec.container.dns ?? {};
  return {
    ...(isDnsName(shortId) && { aliases: Object.freeze([shortId]) }),
    ...(servers.length > 0 && { resolvers: servers }),
  };
}
