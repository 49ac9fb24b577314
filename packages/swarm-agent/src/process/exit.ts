import type { Task } from "@waggle/swarm-state";
import { mayComplete } from "@waggle/swarm-state/internal";
import { interrupted } from "../errors.ts";
import type { TaskExit } from "../executor.ts";
import type { TaskFiles } from "./task-files.ts";

/** Higher exit codes stand for signals. */
const OWN_EXIT_CODE_MAX = 128;

/**
 * Exit code and reason of a process that has ended.
 * @throws ExecutorError `interrupted` if the machine's shutdown may have ended it, by a signal or
 *   as if it had completed.
 */
export async function readExit(
  { task, files }: { readonly task: Task; readonly files: TaskFiles },
  exitCode: number,
): Promise<TaskExit> {
  const isFinal = exitCode === 0 && mayComplete(task.service);
  if (isFinal || exitCode > OWN_EXIT_CODE_MAX) await requireSameBoot(files);
  const reason = await files.exitReason();
  return { exitCode, ...(reason === undefined ? {} : { reason }) };
}

/** @throws ExecutorError `interrupted` if the machine has booted since the start of the process. */
export async function requireSameBoot(files: TaskFiles): Promise<void> {
  if ((await files.launchedInBoot()) !== (await files.table.bootId())) {
    throw interrupted("this machine");
  }
}
