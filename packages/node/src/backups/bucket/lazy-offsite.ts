import type { OffsitePort } from "@waggle/swarm-manager";
import type { Clock } from "../../base/clock.ts";
import { fingerprintOf } from "./contents.ts";
import { isDenied } from "./errors.ts";

/**
 * Loads the code of off-site backups at its first use, which most nodes never reach.
 * @param socketPath - Resolves when the node serves its API there.
 */
export function lazyOffsitePort(clock: Clock, socketPath: Promise<string>): OffsitePort {
  const load = async () => {
    const { createClient } = await import("@waggle/client");
    const { createOffsitePort } = await import("./offsite.ts");
    const options = { socketPath: await socketPath };
    return createOffsitePort(clock, () => createClient(options));
  };
  return {
    probe: async (...args) => (await load()).probe(...args),
    backUp: async (...args) => (await load()).backUp(...args),
    check: async (...args) => (await load()).check(...args),
    remove: async (...args) => (await load()).remove(...args),
    readTraits: async (...args) => (await load()).readTraits(...args),
    fingerprintOf,
    isDenied,
  };
}
