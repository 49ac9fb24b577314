import { randomBytes } from "node:crypto";
import { runProgram } from "./run-program.ts";

/** A rule that counts probe packets. */
export interface CounterRule {
  readonly hook: keyof typeof PRIORITIES;
  /** An nftables expression. */
  readonly match: string;
}

/** `input` and `postrouting` come after all chains of firewalls. */
const PRIORITIES = { prerouting: -350, input: 10_000, postrouting: 50 };

export interface PacketCounters {
  /** Whether each counter has seen a packet. */
  read(): Promise<boolean[]>;
  /** Never rejects. */
  remove(): Promise<void>;
}

/**
 * Counts probes in a temporary nftables table, and drops them there. This also works for ports that
 * the kernel or another program has bound.
 */
export async function countPackets(counts: readonly CounterRule[]): Promise<PacketCounters> {
  if (counts.length === 0) {
    return { read: () => Promise.resolve([]), remove: () => Promise.resolve() };
  }
  const table = ["inet", `waggle_doctor_${randomBytes(4).toString("hex")}`];
  const name = table.join(" ");
  const commands = [
    `add table ${name}`,
    ...Object.entries(PRIORITIES).map(
      ([hook, priority]) =>
        `add chain ${name} ${hook} { type filter hook ${hook} priority ${priority}; }`,
    ),
    ...counts.map(
      ({ hook, match }, index) =>
        `add rule ${name} ${hook} ${match} counter drop comment "${index}"`,
    ),
  ];
  await runProgram("nft", ["-f", "-"], `${commands.join("\n")}\n`);
  return {
    read: async () => {
      const listing = await runProgram("nft", ["list", "table", ...table]);
      const seen = listing.matchAll(/counter packets [1-9].* comment "(\d+)"/g);
      const indexes = new Set(Array.from(seen, ([, index]) => Number(index)));
      return counts.map((_, index) => indexes.has(index));
    },
    remove: async () => {
      // A firewall may have removed it.
      await runProgram("nft", ["delete", "table", ...table]).catch(() => "");
    },
  };
}
