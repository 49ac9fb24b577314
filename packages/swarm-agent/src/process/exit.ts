import type { Task } from "@waggle/swarm-state";
import { mayComplete } from "@waggle/swarm-state/internal";
import { ExecutorError } from "../errors.ts";
import type { TaskExit } from "../executor.ts";
import type { TaskFiles } from "./task-files.ts";

/**
 * Exit code and reason of a process that has ended.
 * @throws ExecutorError `interrupted` if the task would count as completed, although the machine's shutdown may have ended it.
 */
export async function exitOf(
  { task, files }: { readonly task: Task; readonly files: TaskFiles },
  exitCode: number,
): Promise<TaskExit> {
  const isFinal = exitCode === 0 && mayComplete(task.service);
  if (isFinal && (await files.launchedInBoot()) !== (await files.table.bootId()))
    throw new ExecutorError("interrupted", "this machine was stopped, and the task with it");
  const reason = await files.exitReason();
  return { exitCode, ...(reason === undefined ? {} : { reason }) };
}
