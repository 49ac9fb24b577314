import { type NetworkMember, type Node, type Task, taskHostname } from "@waggle/swarm-state";
import { isDnsName } from "../../addressing/dns-name.ts";

/** A template can take long, and each change of a node describes all of its tasks again. */
const hostnames = new WeakMap<Task, string>();

/** What the DNS servers of the nodes must know of a task, besides its name. */
export function dnsOf(task: Task, node: Node): Pick<NetworkMember, "aliases" | "resolvers"> {
  // The next task of the replica has the same host name.
  const isCurrent = task.desiredState === "running" && node.status.state !== "down";
  const shortId = task.status.container?.containerId.slice(0, 12) ?? "";
  const aliases = [isCurrent ? hostnameOfTask(task, node) : "", shortId].filter(isDnsName);
  const { servers = [] } = task.spec.container.dns ?? {};
  return {
    ...(aliases.length > 0 && { aliases: Object.freeze(aliases) }),
    ...(servers.length > 0 && { resolvers: servers }),
  };
}

function hostnameOfTask(task: Task, { description }: Node): string {
  if (task.spec.container.hostname === "" || description === undefined) return "";
  const node = { hostname: description.hostname, ...description.platform };
  const hostname = hostnames.get(task) ?? taskHostname(task, node);
  hostnames.set(task, hostname);
  return hostname;
}
