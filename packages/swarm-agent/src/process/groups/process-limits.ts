import type { Task } from "@waggle/swarm-state";
import type { AgentClock } from "../../clock.ts";
import type { TaskFiles } from "../task-files.ts";
import { type ControlGroups, enterGroups, ranOutOfMemory, removeGroups } from "./control-groups.ts";

const MEBIBYTE = 1024 * 1024;

/** The resource limits of one task. */
export interface ProcessLimits {
  /** @throws ExecutorError `platform-unsupported` if this node cannot enforce them. */
  check(): Promise<void>;
  /**
   * Creates the task's control groups.
   * @returns A command prefix that runs a command in them. Empty if the task has no limits.
   * @throws ExecutorError `start-failed`.
   */
  create(): Promise<readonly string[]>;
  /** Returns the same command prefix for the existing groups. */
  enter(): Promise<readonly string[]>;
  /**
   * Call it when the task has ended. Kills processes that it left, and deletes its groups.
   * Remembers whether it reached a limit.
   * @throws ExecutorError `temporary`.
   */
  remove(): Promise<void>;
}

export interface ProcessLimitsOptions {
  readonly task: Task;
  readonly files: TaskFiles;
  readonly groups: ControlGroups;
  readonly clock: AgentClock;
}

export function createProcessLimits(options: ProcessLimitsOptions): ProcessLimits {
  const { task, files, groups, clock } = options;
  const { limits } = task.spec;
  return {
    check: async () => {
      await groups.groupsFor(task.id, limits);
    },
    create: async () => {
      const ofTask = await groups.groupsFor(task.id, limits);
      if (ofTask.length === 0) return [];
      // Save the names first, so that a later agent finds groups that this one created before it
      // was killed.
      await files.putGroups(ofTask);
      await groups.create(task.id, limits);
      return enterGroups(ofTask);
    },
    enter: async () => enterGroups(await files.groups()),
    remove: async () => {
      const ofTask = await files.groups();
      if (ofTask.length === 0) return;
      if (await ranOutOfMemory(ofTask)) {
        const limit = Math.round((limits.memoryBytes / MEBIBYTE) * 10) / 10;
        await files.putExitReason(`out of memory (limit ${limit} MiB)`);
      }
      await removeGroups(ofTask, clock);
    },
  };
}
