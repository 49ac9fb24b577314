import { isIP } from "node:net";
import type { Clock } from "@waggle/raft";
import { LOOKUP_PATIENCE_MS } from "./limits.ts";
import type { Network } from "./network.ts";
import { orTimeout } from "./time.ts";

/**
 * Looks up the host at each dial, but only once at a time. Node runs two lookups at once, and
 * cannot cancel them. So the retries for a name that hangs would otherwise pile up, and block all
 * other names. While a lookup is slow or fails, dials use its last result.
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

  async function resolve(host: string): Promise<string> {
    const fresh = running.get(host) ?? refresh(host).finally(() => running.delete(host));
    running.set(host, fresh);
    const last = lastResults.get(host);
    if (last === undefined) return await fresh;
    return (await orTimeout(clock, LOOKUP_PATIENCE_MS, fresh).catch(() => last)) ?? last;
  }

  return {
    async dial({ host, port }, options) {
      const ip = isIP(host) === 0 ? await resolve(host) : host;
      return await network.dial({ host: ip, port }, options);
    },
    listen: (options) => network.listen(options),
    close: () => network.close(),
  };
}
