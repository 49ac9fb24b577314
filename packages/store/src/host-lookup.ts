import { isIP } from "node:net";
import type { Clock } from "@waggle/raft";
import type { Network } from "./network.ts";
import { orTimeout } from "./time.ts";

/** How long a dial waits for a lookup before it uses the last known IP address, in milliseconds. */
const LOOKUP_PATIENCE_MS = 500;

/**
 * Looks up the host at each dial, but only once at a time. Node runs two lookups at once, and
 * cannot cancel them. So the retries for a name that hangs would otherwise pile up, and block all
 * other names. While a lookup is slow or fails, dials use its last result. If such a dial
 * fails too, it rejects with the error of the lookup.
 */
export function withHostLookup(
  network: Network,
  clock: Clock,
  lookUp: (host: string) => Promise<string>,
): Network {
  const running = new Map<string, Promise<string>>();
  const lastResults = new Map<string, string>();

  async function refresh(host: string): Promise<string> {
    const ip = await lookUp(host);
    lastResults.set(host, ip);
    return ip;
  }

  async function resolve(host: string): Promise<{ ip: string; lookupError?: unknown }> {
    const fresh = running.getOrInsertComputed(host, () =>
      refresh(host).finally(() => running.delete(host)),
    );
    const last = lastResults.get(host);
    if (last === undefined) return { ip: await fresh };
    try {
      return { ip: (await orTimeout(clock, LOOKUP_PATIENCE_MS, fresh)) ?? last };
    } catch (lookupError) {
      return { ip: last, lookupError };
    }
  }

  return {
    async dial(address, options) {
      if (isIP(address.host) !== 0) return await network.dial(address, options);
      const { ip, lookupError } = await resolve(address.host);
      try {
        return await network.dial({ host: ip, port: address.port }, options);
      } catch (error) {
        throw lookupError ?? error;
      }
    },
    listen: (options) => network.listen(options),
    close: () => network.close(),
  };
}
