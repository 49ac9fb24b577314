import { readFile } from "node:fs/promises";
import type { ContainerSpec } from "@waggle/swarm-state";

export const RESOLVER_FILE = "/etc/resolv.conf";

/** The Docker Engine's DNS server in each container. */
export const ENGINE_RESOLVER = "127.0.0.11";

/** What `resolv.conf` says besides the servers. */
export interface ResolverSettings {
  readonly search: readonly string[];
  readonly options: readonly string[];
}

/** The node's `resolv.conf`. Empty if it has none. */
export function readResolverOfNode(): Promise<string> {
  return readFile(RESOLVER_FILE, "utf8").catch(() => "");
}

/**
 * As in Docker, each given list replaces that of the node, and the search domain `.` means none.
 */
export function resolverSettingsOf(
  { search = [], options = [] }: Partial<NonNullable<ContainerSpec["dns"]>>,
  ofNode: string,
): ResolverSettings {
  const lines = ofNode.split("\n").map((line) => line.trim().split(/\s+/));
  const after = (...keys: string[]): string[][] =>
    lines.filter(([key = ""]) => keys.includes(key)).map((words) => words.slice(1));
  const domains = search.length > 0 ? search : (after("search", "domain").at(-1) ?? []);
  return {
    search: domains.filter((domain) => domain !== "."),
    options: options.length > 0 ? options : after("options").flat(),
  };
}

export function isNdots(option: string): boolean {
  return option.startsWith("ndots:");
}

/**
 * The text of a `resolv.conf`. Without `ndots`, names of services are looked up before the search
 * domains are tried.
 */
export function resolverText(
  servers: readonly string[],
  { search, options }: ResolverSettings,
): string {
  return [
    ...servers.map((server) => `nameserver ${server}`),
    ...(search.length > 0 ? [`search ${search.join(" ")}`] : []),
    `options ${[...options, ...(options.some(isNdots) ? [] : ["ndots:0"])].join(" ")}`,
    "",
  ].join("\n");
}
