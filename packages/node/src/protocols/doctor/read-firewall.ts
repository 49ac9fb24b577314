import { readFile } from "node:fs/promises";
import * as z from "zod";
import { DOCTOR_CHAINS_MAX } from "../limits.ts";
import { chainSchema, type Firewall } from "./messages.ts";
import { runProgram } from "./run-program.ts";

const listingSchema = z.object({
  nftables: z.array(
    z.object({ chain: z.looseObject({ table: z.string(), name: z.string() }).optional() }),
  ),
});

/** Finds the chains of other programs that may drop packets. `undefined` without root or without `nft`. */
export async function readFirewall(): Promise<Firewall | undefined> {
  const listing = await runProgram("nft", ["-j", "list", "chains"]).catch(() => undefined);
  if (listing === undefined) return undefined;
  const all = listingSchema.parse(JSON.parse(listing)).nftables.flatMap(({ chain }) => chain ?? []);
  if (all.some(({ table }) => table === "firewalld")) return { manager: "firewalld", chains: [] };
  const chains = await readLegacyChains();
  for (const chain of all.flatMap((each) => chainSchema.safeParse(each).data ?? [])) {
    if (chain.table.startsWith("waggle") || chains.length === DOCTOR_CHAINS_MAX) continue;
    const rules = await runProgram("nft", ["list", "chain", chain.family, chain.table, chain.name]);
    if (rules.includes("jump ufw-")) return { manager: "ufw", chains: [] };
    if (/\b(drop|reject|jump|goto)\b/i.test(rules)) chains.push(chain);
  }
  return { chains };
}

/** nftables does not show the rules of iptables-legacy. */
async function readLegacyChains(): Promise<Firewall["chains"]> {
  const tables = await readFile("/proc/net/ip_tables_names", "utf8").catch(() => "");
  if (!tables.includes("filter")) return [];
  return (["input", "forward"] as const).map((hook) => ({
    family: "ip",
    table: "filter",
    name: hook.toUpperCase(),
    hook,
  }));
}
