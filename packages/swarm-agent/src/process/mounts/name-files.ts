import { isIP } from "node:net";
import type { ContainerSpec } from "@waggle/swarm-state";
import { unsupported } from "../../internal/failures.ts";

/** The task's `/etc/hosts`. Its own lines come first, so that they win. @throws ExecutorError `spec-unsupported`. */
export function hostsFile(lines: readonly string[], ofNode: string): string {
  const own = lines.map((line) => {
    const words = line.trim().split(/\s+/);
    if (isIP(words[0] ?? "") !== 0 && words.length > 1) return `${words.join(" ")}\n`;
    throw unsupported(`invalid host "${line}": a process needs an IP address and a name`);
  });
  return own.join("") + ofNode;
}

/** The `resolv.conf` of a task without networks. As in Docker, the settings of the spec replace those of the node. */
export function resolverWithSettings(
  ofNode: string,
  { servers = [], search = [], options = [] }: NonNullable<ContainerSpec["dns"]>,
): string {
  const replaced = [
    ...(servers.length > 0 ? ["nameserver"] : []),
    ...(search.length > 0 ? ["search", "domain"] : []),
    ...(options.length > 0 ? ["options"] : []),
  ];
  const kept = ofNode
    .split("\n")
    .filter((line) => line !== "" && !replaced.includes(line.split(/\s/, 1)[0] ?? ""));
  const added = [
    ...servers.map((server) => `nameserver ${server}`),
    ...(search.length > 0 ? [`search ${search.join(" ")}`] : []),
    ...(options.length > 0 ? [`options ${options.join(" ")}`] : []),
  ];
  return [...kept, ...added].map((line) => `${line}\n`).join("");
}
