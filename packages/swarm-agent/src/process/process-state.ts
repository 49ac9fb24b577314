import { kill } from "../system/processes.ts";
import type { TaskFiles } from "./task-files.ts";

/** The observed state of a task's process. */
export type ProcessState =
  | { readonly kind: "never-started" }
  /** The shell was started but has not written its pid yet. */
  | { readonly kind: "launching" }
  | { readonly kind: "running"; readonly pid: number | undefined }
  | { readonly kind: "ended"; readonly exitCode: number }
  /** Ended with an unknown exit code. */
  | { readonly kind: "lost" };

const KILLED_EXIT_CODE = 137;

/** Determines the state from the task's files and the process table. Changes nothing. */
export async function observeProcess(files: TaskFiles): Promise<ProcessState> {
  const { table } = files;
  const ended = await readEndState(files);
  if (ended !== undefined) return ended;
  const bootId = await files.launchedInBoot();
  if (bootId === undefined) return { kind: "never-started" };
  const shim = await files.shim();
  const sameBoot = bootId === (await table.bootId());
  if (shim === undefined) return { kind: sameBoot ? "launching" : "never-started" };
  const main = await files.main();
  if (sameBoot) {
    // If only the shell was killed, the command continues, but its exit code will be unknown.
    const alive =
      (await table.isAlive(shim)) || (main !== undefined && (await table.isAlive(main)));
    if (alive) return { kind: "running", pid: main?.pid };
  }
  // The process may have ended since the first check.
  const endedMeanwhile = await readEndState(files);
  if (endedMeanwhile !== undefined) return endedMeanwhile;
  if (await files.wasKilled()) return { kind: "ended", exitCode: KILLED_EXIT_CODE };
  return { kind: "lost" };
}

async function readEndState(files: TaskFiles): Promise<ProcessState | undefined> {
  const exitCode = await files.exitCode();
  return exitCode === undefined ? undefined : { kind: "ended", exitCode };
}

/** The pid of the task's command, while that runs. */
export async function findMainPid(files: TaskFiles): Promise<number | undefined> {
  const main = await files.main();
  return main !== undefined && (await files.table.isAlive(main)) ? main.pid : undefined;
}

/** Sends a signal to the command of a running task, but not to the processes that it started. */
export async function signalMain(files: TaskFiles, signal: number): Promise<void> {
  const pid = await findMainPid(files);
  if (pid !== undefined) kill(pid, signal);
}

/**
 * Sends a signal to the process group of a running task. The group's id is the shell's pid. The
 * system cannot reuse it while the shell or the command lives, which is checked first. Does nothing
 * if the group does not exist.
 */
export async function signalGroup(files: TaskFiles, signal: number): Promise<void> {
  const { table } = files;
  const shim = await files.shim();
  if (shim === undefined) return;
  const main = await files.main();
  const alive = (await table.isAlive(shim)) || (main !== undefined && (await table.isAlive(main)));
  if (alive) kill(-shim.pid, signal);
}

/** False from the start of the shell until the pid of its command is known. */
export function isLaunched(state: ProcessState): boolean {
  return state.kind === "running" ? state.pid !== undefined : state.kind !== "launching";
}

export function isOver(state: ProcessState): boolean {
  return state.kind === "ended" || state.kind === "lost" || state.kind === "never-started";
}
