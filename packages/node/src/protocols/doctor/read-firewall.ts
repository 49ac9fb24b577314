// Finds the rules of other programs that may drop a node's packets.
import { readFile } from "node:fs/promises";
import { parseZones, sourceContains, zonesFor } from "@waggle/client/internal";
import * as z from "zod";
import { DOCTOR_CHAINS_MAX } from "../limits.ts";
import { chainSchema, type Firewall, firewallSchema } from "./messages.ts";
import { runProgram } from "./run-program.ts";

/** Time for firewalld to list its zones. It must be shorter than the call that waits for them. */
const DOCTOR_ZONES_TIMEOUT_MS = 12_000;

/** The senders whose zones of firewalld matter to a check. */
export interface Senders {
  /** The address of the other node. */
  readonly peer: string | undefined;
  /** An address in each overlay network. */
  readonly tasks: readonly string[];
}

/** A base chain, with its rules in the syntax of nftables or iptables. */
type ListedChain = Firewall["chains"][number] & { readonly rules: string };

const listingSchema = z.object({
  nftables: z.array(
    z.object({ chain: z.looseObject({ table: z.string(), name: z.string() }).optional() }),
  ),
});

/**
 * Reads this host's firewall. It only refines the advice of a check, so a part that cannot be read
 * fails nothing. `undefined` if `nft` lists no chains, as without root.
 */
export async function readFirewall(senders: Senders): Promise<Firewall | undefined> {
  const listing = await runProgram("nft", ["-j", "list", "chains"]).catch(() => undefined);
  if (listing === undefined) return undefined;
  const all = listingSchema.parse(JSON.parse(listing)).nftables.flatMap(({ chain }) => chain ?? []);
  if (all.some(({ table }) => table === "firewalld")) {
    // Without its zones, the advice names none, which means the default zone.
    return readFirewalld(senders).catch((): Firewall => ({ manager: "firewalld", chains: [] }));
  }
  const listed = [...(await readLegacyChains("ip")), ...(await readLegacyChains("ip6"))];
  for (const chain of all.flatMap((each) => chainSchema.safeParse(each).data ?? [])) {
    if (chain.table.startsWith("waggle")) continue;
    const rules = await runProgram("nft", ["list", "chain", chain.family, chain.table, chain.name]);
    listed.push({ ...chain, rules });
  }
  // ufw leaves its jumps behind when it is turned off.
  const settings = await readFile("/etc/ufw/ufw.conf", "utf8").catch(() => "");
  return summarizeChains(listed, /^ENABLED=no/m.test(settings));
}

/** Keeps the chains that may drop packets, unless they belong to ufw. */
export function summarizeChains(listed: readonly ListedChain[], isUfwOff = false): Firewall {
  if (!isUfwOff && listed.some(({ rules }) => /(jump|-j) ufw6?-/.test(rules))) {
    return { manager: "ufw", chains: [] };
  }
  const chains = listed
    .filter(({ rules }) => /\b(drop|reject|jump|goto)\b| -[jg] (?!ACCEPT|LOG)/i.test(rules))
    .slice(0, DOCTOR_CHAINS_MAX)
    .map(({ rules, ...chain }) => ({ ...chain, lacksTunnelRule: lacksTunnelRule(rules) }));
  return { chains };
}

/** Whether a chain drops all that it does not name, and does not name the devices of WireGuard. */
function lacksTunnelRule(rules: string): boolean {
  const dropsTheRest =
    /policy drop|^\s*(counter packets \d+ bytes \d+ )?(drop|reject)\b|^-P \w+ DROP|^-A \w+ -j (DROP|REJECT)/m;
  return dropsTheRest.test(rules) && !/\bwgl?(e-?)?[*+]/.test(rules);
}

/** Lists the chains of iptables-legacy, which nftables does not show. */
async function readLegacyChains(family: "ip" | "ip6"): Promise<ListedChain[]> {
  const tables = await readFile(`/proc/net/${family}_tables_names`, "utf8").catch(() => "");
  if (!tables.includes("filter")) return [];
  return Promise.all(
    (["input", "forward"] as const).map((hook) => {
      const name = hook.toUpperCase();
      const chain = { family, table: "filter", name, hook };
      return runProgram(`${family}tables-legacy`, ["-w", "-S", name]).then(
        (rules) => ({ ...chain, isLegacy: true, rules }),
        // Rules that cannot be listed may jump anywhere.
        () => ({ ...chain, rules: "jump" }),
      );
    }),
  );
}

async function readFirewalld({ peer, tasks }: Senders): Promise<Firewall> {
  const ask = (option: string) => runProgram("firewall-cmd", [option], "", DOCTOR_ZONES_TIMEOUT_MS);
  const [listing, defaultZone] = await Promise.all([
    ask("--list-all-zones"),
    ask("--get-default-zone"),
  ]);
  const zones = parseZones(listing, defaultZone);
  const [sourceOfTasks] = zones.flatMap(({ name: zone, target, sources }) =>
    sources
      .filter((source) => target !== "ACCEPT" && tasks.some((task) => sourceContains(source, task)))
      .map((source) => ({ zone, source })),
  );
  return firewallSchema.parse({
    manager: "firewalld",
    chains: [],
    zones: zonesFor(zones, peer).slice(0, DOCTOR_CHAINS_MAX),
    sourceOfTasks,
  });
}
