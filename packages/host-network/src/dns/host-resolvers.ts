import { Resolver } from "node:dns";
import type { NetworkModel } from "../core/model.ts";
import { DNS_HOST_RESOLVERS_AGE_MS } from "../limits.ts";

/**
 * Returns a function for the servers that resolve external names: `fixed`, or those that the host
 * has at the moment.
 */
export function followHostResolvers(
  { networks }: NetworkModel,
  fixed: readonly string[] | undefined,
): () => readonly string[] {
  let servers: readonly string[] = [];
  let readAtMs = -Infinity;
  return () => {
    if (performance.now() - readAtMs < DNS_HOST_RESOLVERS_AGE_MS) return servers;
    readAtMs = performance.now();
    const own = new Set(Array.from(networks.values(), ({ address }) => address));
    servers = (fixed ?? new Resolver().getServers()).filter((server) => !own.has(server));
    return servers;
  };
}
