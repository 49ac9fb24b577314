import type { Flow } from "../core/flows.ts";
import type { Steps } from "../core/steps.ts";
import type { Family, TableDefinition } from "../core/table.ts";
import { MOVED_FLOWS_MAX, MOVED_FLOW_IDLE_MS } from "../limits.ts";
import type { HostSystem } from "../system.ts";
import { runInSlices } from "./run-in-slices.ts";

/** The conntrack zones that are used in rotation. Open vSwitch and others count theirs from 1. */
const FIRST_ZONE = 0xf100;
const ZONES = 256;

/**
 * Moves UDP flows to other members without losing replies: flows beyond `MOVED_FLOWS_MAX` stay
 * where they are.
 *
 * A flow stays with its member (the backend) as long as its conntrack entry exists. But without the
 * entry, the member's replies are not translated back. So the entry stays, and the client's next
 * datagrams are put into another conntrack zone. There they start a new flow, which is balanced
 * again. Replies have no zone, so they find the old and the new entry.
 *
 * The rules have their own table, which exists only after the first move. A kernel may lack zones.
 *
 * @returns The error, if any.
 */
export async function moveFlows(
  system: HostSystem,
  { family, table }: Pick<TableDefinition<Family>, "family" | "table">,
  flows: readonly Flow[],
): Promise<string | undefined> {
  if (flows.length === 0) return undefined;
  const name = flowTable(table);
  const { output } = await system.run("nft", ["list", "table", family, name]);
  const found = await runInSlices(readMovedFlows(output));
  const commands = await runInSlices(moveCommands(`${family} ${name}`, flows, found));
  if (commands.length === 0) return undefined;
  const input = `${[...tableCommands(family, name), ...commands].join("\n")}\n`;
  const { exitCode, errors } = await system.run("nft", ["-f", "-"], input);
  return exitCode === 0 ? undefined : errors.split("\n", 1).join("");
}

/** Name of the table with the moved flows. */
export function flowTable(table: string): string {
  return `${table}_flows`;
}

/**
 * The timeouts have their own set, because nft 1.0.6 cannot update a map with long keys from a
 * rule.
 */
function tableCommands(family: string, name: string): string[] {
  const table = `${family} ${name}`;
  const key = `${family} saddr . udp sport . ${family} daddr . udp dport`;
  const timeout = `flags dynamic,timeout; timeout ${MOVED_FLOW_IDLE_MS / 1000}s`;
  return [
    `add table ${table}`,
    `add set ${table} in_use { typeof ${key}; ${timeout}; }`,
    `add map ${table} zones { typeof ${key} : ct zone; }`,
    ...["prerouting", "output"].flatMap((hook) => [
      `add chain ${table} ${hook} { type filter hook ${hook} priority raw; policy accept; }`,
      `flush chain ${table} ${hook}`,
      `add rule ${table} ${hook} ${key} @in_use update @in_use { ${key} } ct original zone set ${key} map @zones`,
    ]),
  ];
}

/** The content of the table, by the keys of flows. */
interface MovedFlows {
  readonly zones: ReadonlyMap<string, number>;
  readonly inUse: ReadonlySet<string>;
}

/** Parses the output of `nft list table`. */
function* readMovedFlows(listing: string): Steps<MovedFlows> {
  const zones = new Map<string, number>();
  const inUse = new Set<string>();
  const elements = listing.matchAll(/([\da-f.:]+ \. \d+ \. [\da-f.:]+ \. \d+)(?: : (\d+))?/g);
  for (const [, key = "", zone] of elements) {
    if (zone === undefined) inUse.add(key);
    else zones.set(key, Number(zone));
    yield;
  }
  return { zones, inUse };
}

function* moveCommands(
  table: string,
  flows: readonly Flow[],
  { zones, inUse }: MovedFlows,
): Steps<string[]> {
  const moved = new Map<string, number>();
  let remaining = MOVED_FLOWS_MAX - inUse.size;
  for (const { key, zone } of flows) {
    yield;
    // The client's datagrams already go to another zone, so this entry is obsolete.
    if (zone !== (inUse.has(key) ? zones.get(key) : 0)) continue;
    if (inUse.has(key) || remaining-- > 0) moved.set(key, FIRST_ZONE + ((zone + 1) % ZONES));
  }
  if (moved.size === 0) return [];
  const outdated = [...zones.keys()].filter((key) => moved.has(key) || !inUse.has(key));
  const elements = Array.from(moved, ([key, zone]) => `${key} : ${zone}`);
  return [
    ...(outdated.length === 0 ? [] : [`delete element ${table} zones { ${outdated.join(", ")} }`]),
    `add element ${table} zones { ${elements.join(", ")} }`,
    `add element ${table} in_use { ${[...moved.keys()].join(", ")} }`,
  ];
}
