// Finds the rules of other programs that may drop a node's packets.
import { readFile } from "node:fs/promises";
import { parseZones, sourceContains, zonesFor } from "@waggle/client/internal";
import * as z from "zod";
import { codeOf, messageOf } from "../../base/errors.ts";
import { DOCTOR_CHAINS_MAX } from "../limits.ts";
import { chainSchema, type Firewall, firewallSchema } from "./messages.ts";
import { isMissingProgram, runProgram } from "./run-program.ts";

/** Time to list all chains or zones. It must be shorter than the call that waits for them. */
const DOCTOR_LISTING_TIMEOUT_MS = 12_000;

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

/** Gets a part of the host that exists but cannot be read, and the error. */
export type OnUnreadable = (what: string, error: unknown) => void;

/** Stands for rules that cannot be listed. They may jump anywhere. */
const UNKNOWN_RULES = "jump";

/**
 * Reads this host's firewall. It only refines the advice of a check, so a part that cannot be read
 * fails nothing. `undefined` if the chains of nftables are unknown.
 */
export async function readFirewall(
  senders: Senders,
  onUnreadable: OnUnreadable,
): Promise<Firewall | undefined> {
  const all = await listChains().catch((error: unknown) => {
    // A node without root is not expected to see the firewall.
    // eslint-disable-next-line waggle/codes -- This is a text of nft.
    const lacksRoot = process.getuid?.() !== 0 && /not permitted/i.test(messageOf(error));
    if (!isMissingProgram(error) && !lacksRoot) onUnreadable("the firewall", error);
  });
  if (all === undefined) return undefined;
  if (all.some(({ table }) => table === "firewalld")) {
    return readFirewalld(senders).catch((error: unknown): Firewall => {
      onUnreadable("the zones of firewalld", error);
      // Without its zones, the advice names none, which means the default zone.
      return { manager: "firewalld", chains: [] };
    });
  }
  const listed = [
    ...(await readLegacyChains("ip", onUnreadable)),
    ...(await readLegacyChains("ip6", onUnreadable)),
  ];
  for (const chain of all.flatMap((each) => chainSchema.safeParse(each).data ?? [])) {
    if (chain.table.startsWith("waggle")) continue;
    const path = [chain.family, chain.table, chain.name];
    const rules = await runProgram("nft", ["list", "chain", ...path]).catch((error: unknown) => {
      onUnreadable(`the firewall's chain ${path.join(" ")}`, error);
      return UNKNOWN_RULES;
    });
    listed.push({ ...chain, rules });
  }
  // ufw leaves its jumps behind when it is turned off.
  const settings = await readIfPresent("/etc/ufw/ufw.conf", onUnreadable);
  return summarizeChains(listed, /^ENABLED=no/m.test(settings));
}

async function listChains() {
  const listing = await runProgram("nft", ["-j", "list", "chains"], "", DOCTOR_LISTING_TIMEOUT_MS);
  return listingSchema.parse(JSON.parse(listing)).nftables.flatMap(({ chain }) => chain ?? []);
}

function readIfPresent(path: string, onUnreadable: OnUnreadable): Promise<string> {
  return readFile(path, "utf8").catch((error: unknown) => {
    if (codeOf(error) !== "ENOENT") onUnreadable(path, error);
    return "";
  });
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
async function readLegacyChains(
  family: "ip" | "ip6",
  onUnreadable: OnUnreadable,
): Promise<ListedChain[]> {
  const tables = await readIfPresent(`/proc/net/${family}_tables_names`, onUnreadable);
  if (!tables.includes("filter")) return [];
  return Promise.all(
    (["input", "forward"] as const).map((hook) => {
      const name = hook.toUpperCase();
      const chain = { family, table: "filter", name, hook };
      return runProgram(`${family}tables-legacy`, ["-w", "-S", name]).then(
        (rules) => ({ ...chain, isLegacy: true, rules }),
        (error: unknown) => {
          onUnreadable(`the firewall's legacy chain ${family} ${name}`, error);
          return { ...chain, rules: UNKNOWN_RULES };
        },
      );
    }),
  );
}

async function readFirewalld({ peer, tasks }: Senders): Promise<Firewall> {
  const ask = (option: string) =>
    runProgram("firewall-cmd", [option], "", DOCTOR_LISTING_TIMEOUT_MS);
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
