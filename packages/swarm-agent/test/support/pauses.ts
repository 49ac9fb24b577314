import { createSystemClock } from "../../src/clock.ts";
import { PauseRegistry } from "../../src/docker/pauses/pauses.ts";
import { EngineClient } from "../../src/docker/engine/client.ts";
import type { DockerDependencies } from "../../src/docker/dependencies.ts";

/** What `pauseContainers` needs, without an executor. */
export function pauseParts(
  socketPath: string,
  directory: string,
): Pick<DockerDependencies, "engine" | "clock" | "pauses"> {
  const clock = createSystemClock();
  const engine = new EngineClient(socketPath, clock);
  return { engine, clock, pauses: new PauseRegistry(engine, clock, directory) };
}
