import { runPeriodically } from "@waggle/swarm-state/internal";
import { textOf } from "../../errors.ts";
import type { AgentLogger } from "../../events.ts";
import type { EngineContext } from "./client.ts";
import { jsonLines } from "./connection.ts";
import { ignoreOutage, isEngineUnreachable } from "./errors.ts";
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
  const { engine, logger, signal } = options;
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
  follow().catch((error: unknown) => {
    // The watch of the containers reports an outage.
    if (signal.aborted || isEngineUnreachable(error)) return;
    // Podman refuses these types of events.
    const message = "the Engine does not announce its changes; they show within a minute";
    logger.info(message, { error: textOf(error) });
  });
}
