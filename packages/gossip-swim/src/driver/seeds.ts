import { lookup } from "node:dns/promises";
import type { Address, Seed } from "../address.ts";
import { ipBytes, ipText } from "../ip.ts";
import { seedsMax } from "../limits.ts";

/**
 * Resolves the host name of a seed with the system's resolver. Never rejects; may take half a
 * minute.
 */
export async function lookUpSeed({ host, port }: Address): Promise<Seed> {
  const ip = ipBytes(host);
  // In the same form as in the member list, so that the local address is recognised.
  if (ip !== undefined) return { host: ipText(ip), port };
  try {
    const answers = await lookup(host, { all: true });
    return { host, port, ips: answers.slice(0, seedsMax).map(({ address }) => address) };
  } catch {
    return { host, port, ips: [] };
  }
}
