import type { Machine } from "./orchestrator.ts";

const ENGINE_LISTS: readonly (readonly string[])[] = [
  ["container", "ls", "--all", "--format", "container {{.Names}}"],
  ["network", "ls", "--format", "network {{.Name}}"],
  ["volume", "ls", "--format", "volume {{.Name}}"],
];

/** Docker Engine 28 creates this table for its first container, and keeps it when it is empty. */
const ENGINE_RAW_TABLE = /^table ip6? raw |hook prerouting priority raw;/;

/**
 * Lists what containers and their networks can leave on a host, including network devices and
 * firewall rules. One line each.
 */
export type Traces = ReadonlySet<string>;

export async function readTraces({ host }: Pick<Machine, "host">): Promise<Traces> {
  const [devices, rules, ...lists] = await Promise.all([
    host.run(["ip", "-brief", "link"]),
    host.run(["nft", "--stateless", "list", "ruleset"]),
    ...ENGINE_LISTS.map((args) => host.docker(args)),
  ]);
  const names = devices.split("\n").map((line) => `device ${/^[^\s@]*/.exec(line)?.[0] ?? ""}`);
  const lines = [rules, ...lists].flatMap((text) => text.split("\n"));
  return new Set([...names, ...lines.filter((line) => !ENGINE_RAW_TABLE.test(line))]);
}

/** Returns the lines that were not there before. */
export async function findLeftovers(
  machine: Pick<Machine, "host">,
  before: Traces,
): Promise<string[]> {
  return [...(await readTraces(machine))].filter((line) => !before.has(line));
}
