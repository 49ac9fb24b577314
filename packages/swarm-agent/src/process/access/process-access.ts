import { TaskAccessError } from "@waggle/swarm-state";
import type { ContainerSpec, Task, TaskAccess } from "@waggle/swarm-state";
import { NOT_STARTED, textOf } from "../../errors.ts";
import { createTaskPort, type PortSource } from "../../ports/task-port.ts";
import type { LaunchSpec } from "../launch.ts";
import { EXEC_VARIABLE, ensureExecRecordFolder } from "./exec-records.ts";
import { type ExecContext, execInProcess } from "./exec.ts";
import type { TaskView } from "./task-view.ts";

export interface ProcessAccessOptions extends Omit<ExecContext, "plan" | "assertRunning"> {
  /** Resolves the command of a spec, with the prefix that enters the running task. */
  readonly plan: (task: Task) => Promise<LaunchSpec>;
  readonly isRunning: () => Promise<boolean>;
  readonly ports: PortSource;
}

/**
 * Runs commands and copies files with the environment, user, namespaces and control groups of a
 * process.
 */
export function createProcessAccess(options: ProcessAccessOptions): TaskAccess {
  const { task, files, signal } = options;
  const assertRunning = async (): Promise<void> => {
    if (await options.isRunning()) return;
    throw new TaskAccessError("not-running", `task ${task.id} is not running`);
  };
  const plan = async (changes: Partial<ContainerSpec>): Promise<LaunchSpec> => {
    await assertRunning();
    const container = { ...task.spec.container, args: [], ...changes };
    try {
      return await options.plan({ ...task, spec: { ...task.spec, container } });
    } catch (cause) {
      const message = textOf(cause).replace(NOT_STARTED, "");
      throw new TaskAccessError("invalid-argument", message, { cause });
    }
  };
  const view = async (): Promise<TaskView> => {
    const { enter } = await plan({ command: ["/bin/sh"], dir: "/" });
    await ensureExecRecordFolder(files);
    // The marker variable gets the copy killed with the task, so that it cannot keep secrets and
    // namespaces alive.
    return { enter: ["/usr/bin/env", `${EXEC_VARIABLE}=${files.directory}`, ...enter], signal };
  };
  const copyFailed = async (cause: unknown): Promise<never> => {
    if (await options.isRunning()) throw cause;
    const message = `task ${task.id} has ended, so the copy may be incomplete`;
    throw new TaskAccessError("not-running", message, { cause });
  };
  return {
    port: (port) => createTaskPort(options.ports, port, signal),
    exec: (command, input) => execInProcess({ ...options, plan, assertRunning }, command, input),
    stat: async (path) => (await import("./read-archive.ts")).statPath(await view(), path),
    async *readArchive(path) {
      const archive = (await import("./read-archive.ts")).readArchive(await view(), path);
      try {
        yield* archive;
      } catch (error) {
        await copyFailed(error);
      }
    },
    writeArchive: async (path, archive) =>
      (await import("./write-archive.ts"))
        .writeArchive(await view(), path, archive)
        .catch(copyFailed),
  };
}
