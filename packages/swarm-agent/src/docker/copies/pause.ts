// Freezes control groups directly. `docker pause` needs the Engine to end it, and shows the
// container as unhealthy.
import { constants } from "node:fs";
import { access } from "node:fs/promises";
import { TaskAccessError } from "@waggle/swarm-state";
import { sleep } from "@waggle/swarm-state/internal";
import { ignoreCodes } from "../../system/files.ts";
import { readProc } from "../../system/processes.ts";
import { inspectContainer } from "../engine/containers.ts";
import type { DockerDependencies } from "../dependencies.ts";
import { findFreezer } from "../pauses/freezer.ts";
import type { Freezer } from "../pauses/pauses.ts";
import { rethrow } from "../volumes/engine-calls.ts";
import { type Pause, PauseGuard } from "./pause-guard.ts";

/** Interval at which a pause checks whether its containers are frozen. */
const FREEZE_POLL_MS = 2;

type Dependencies = Pick<DockerDependencies, "engine" | "clock" | "pauses">;

/**
 * Resolves when all containers are frozen. They run again within `maxMs`, even if this process
 * dies, and as soon as one of them is stopped. Waits for other pauses of these containers.
 * @throws TaskAccessError, `unavailable` if one has just ended.
 */
export async function pauseContainers(
  deps: Dependencies,
  containerIds: readonly string[],
  maxMs: number,
): Promise<Pause> {
  const { clock, pauses } = deps;
  const lock = await pauses.acquire(containerIds);
  try {
    const all = await Promise.all(containerIds.map((id) => findContainerFreezer(deps, id)));
    // A container that the user has paused must stay paused afterwards.
    const own = all.filter(({ isPaused }) => !isPaused);
    await pauses.begin(own);
    if (lock.signal.aborted) throw new TaskAccessError("unavailable", "a container is stopping");
    const pause = new PauseGuard({ own, all, maxMs, lock, clock });
    while (!(await pause.areAllFrozen())) {
      await sleep(clock, FREEZE_POLL_MS);
      if (!pause.hasExited) continue;
      await pause.end();
      throw new TaskAccessError("unavailable", `the containers did not freeze within ${maxMs} ms`);
    }
    return pause;
  } catch (error) {
    await lock.release();
    return rethrow(error);
  }
}

async function findContainerFreezer(
  { engine }: Dependencies,
  id: string,
): Promise<Freezer & { isPaused: boolean }> {
  const container = await inspectContainer(engine, id);
  const groups = container?.isRunning === true ? await readProc(container.pid, "cgroup") : "";
  const name = `container ${id.slice(0, 12)}`;
  // A process that is ending has left its groups.
  if (container === undefined || !groups.includes(container.id)) {
    throw new TaskAccessError("unavailable", `${name} has just ended`);
  }
  if ((await readProc(process.pid, "cgroup")).includes(container.id)) {
    throw new TaskAccessError("failed", `${name} cannot be paused: the node runs in it`);
  }
  const file = await findFreezer(groups, container.id);
  if (file === undefined || !(await isWritable(file))) {
    throw new TaskAccessError(
      "failed",
      `${name} cannot be paused: the node needs write access to its control group`,
    );
  }
  return { id: container.id, file, isPaused: container.status === "paused" };
}

async function isWritable(file: string): Promise<boolean> {
  const refused = ignoreCodes("EACCES", "EPERM", "EROFS", "ENOENT");
  return (await access(file, constants.W_OK).then(() => true, refused)) === true;
}
