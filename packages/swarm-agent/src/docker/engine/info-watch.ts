import { runPeriodically } from "@waggle/swarm-state/internal";
import type { AgentLogger } from "../../events.ts";
import type { EngineContext } from "./client.ts";
import { jsonLines } from "./connection.ts";
import { ignoreOutage } from "./errors.ts";
import { type EngineInfo, readEngineInfo } from "./info.ts";

/**
 * Interval at which the labels and plugins of the Engine are read without an event. A plugin that
 * was installed by hand sends none.
 */
export const INFO_INTERVAL_MS = 60_000;

interface InfoWatchOptions extends EngineContext {
  readonly logger: AgentLogger;
  readonly signal: AbortSignal;
}

/**
 * Reads the Engine's properties whenever they may have changed, until the signal is aborted. A
 * reload changes its labels, and users install plugins.
 */
export function watchInfo(options: InfoWatchOptions, onInfo: (info: EngineInfo) => void): void {
  const { engine, signal } = options;
  const action = "read the Engine's properties";
  const reading = runPeriodically(options, action, INFO_INTERVAL_MS, async () => {
    const info = await readEngineInfo(engine, signal).catch(ignoreOutage);
    if (info !== undefined && !signal.aborted) onInfo(info);
  });
  const follow = async (): Promise<void> => {
    const query = { filters: { type: ["daemon", "plugin"] } };
    const events = jsonLines(await engine.stream("GET", "/events", { query, signal }));
    while ((await events.next()).done !== true) reading.wake();
  };
  // Podman refuses these types. The watch of the containers reports an Engine that is unreachable.
  follow().catch(() => undefined);
}
