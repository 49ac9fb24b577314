import { constants } from "node:os";
import { sleep } from "@waggle/swarm-state/internal";
import { type AgentClock, monotonicMs } from "../clock.ts";
import { ExecutorError } from "../errors.ts";
import { KILL_TIMEOUT_MS } from "../limits.ts";
import { killExecs } from "./access/exec-records.ts";
import { removeBundleCopy } from "./bundle.ts";
import { removeGroups } from "./groups/control-groups.ts";
import { KILLED_POLL_MS } from "./limits.ts";
import { removePrivateFolder } from "./mounts/private-folder.ts";
import { removeNamespace } from "./network/namespace.ts";
import { removeTemporaryHome } from "./own-users.ts";
import { observeProcess, signalGroup } from "./process-state.ts";
import type { TaskFiles } from "./task-files.ts";

/**
 * Kills a task by its id, and deletes its network and folder.
 * @throws ExecutorError `temporary`.
 */
export async function discardProcess(
  taskId: string,
  files: TaskFiles,

  clock: AgentClock,
): Promise<void> {
  const untilMs = monotonicMs(clock) + KILL_TIMEOUT_MS;
  for (;;) {
    const { kind } = await observeProcess(files);
    if (kind !== "running" && kind !== "launching") break;
    if (monotonicMs(clock) >= untilMs) {
      if (kind === "launching") break;
      throw new ExecutorError("temporary", "the process did not end after SIGKILL");
    }
    await signalGroup(files, constants.signals.SIGKILL);
    await sleep(clock, KILLED_POLL_MS);
  }
  await killExecs(files);
  await removeGroups(await files.groups(), clock);
  await removeNamespace(taskId);
  await removePrivateFolder(files);
  await removeBundleCopy(files);
  await removeTemporaryHome(files);
  await files.remove();
}
