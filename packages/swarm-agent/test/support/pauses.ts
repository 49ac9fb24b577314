import { createSystemClock } from "../../src/clock.ts";
import { PauseRegistry } from "../../src/docker/pauses/pauses.ts";
import { EngineClient } from "../../src/docker/engine/client.ts";
import type { ExecutorParts } from "../../src/docker/parts.ts";

/** What `pauseContainers` needs, without an executor. */
export function pauseParts(
  socketPath: string,
  directory: string,
): Pick<ExecutorParts, "engine" | "clock" | "pauses"> {
  const clock = createSystemClock();
  const engine = new EngineClient(socketPath, clock);
  return { engine, clock, pauses: new PauseRegistry(engine, clock, directory) };
}
