import type { EnginePlugin } from "@waggle/swarm-state";
import type { EngineClient } from "./client.ts";
import { isEngineAway } from "./errors.ts";
import { at, listAt, textAt } from "./json.ts";

const TYPES = ["Volume", "Network", "Log"] as const;

/**
 * The drivers of an Engine, in a fixed order. Its answer to `/info` lacks volume and log plugins of `docker plugin install`.
 * @throws EngineError if the Engine is away.
 */
export async function readPlugins(
  engine: EngineClient,
  info: unknown,
  signal: AbortSignal,
): Promise<readonly EnginePlugin[]> {
  // Podman and some proxies refuse this route.
  const installed = await engine.call("GET", "/plugins", { signal }).catch((error: unknown) => {
    if (isEngineAway(error)) throw error;
  });
  const enabled = listAt(installed).filter((plugin) => at(plugin, "Enabled") === true);
  return TYPES.flatMap((type) => {
    const prefix = `docker.${type.toLowerCase()}driver/`;
    const isOfType = (plugin: unknown): boolean =>
      listAt(plugin, "Config", "Interface", "Types").some((each) =>
        String(each).startsWith(prefix),
      );
    const names = new Set([
      ...listAt(info, "Plugins", type).map(String),
      ...enabled.filter(isOfType).map((plugin) => textAt(plugin, "Name")),
    ]);
    return [...names].sort().map((name) => ({ type, name }));
  });
}
