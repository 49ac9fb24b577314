// Lets turbo run tasks, and reads what became of each.
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { digestOfMachine } from "./machine-digest.ts";
import { runTurbo } from "./run-turbo.ts";

export interface TaskResult {
  /** With the package, such as `@waggle/raft#test`. */
  readonly id: string;
  readonly task: string;
  readonly hasPassed: boolean;
  readonly isCached: boolean;
  readonly seconds: number;
  readonly log: string;
}

/** The part of turbo's summary of a run that is read here. */
interface TurboTask {
  readonly taskId: string;
  readonly task: string;
  /** Absent if the task is never cached. */
  readonly logFile?: string;
  readonly cache: { readonly status: "HIT" | "MISS" };
  /** Absent if the package has no such script, or if the task did not begin. */
  readonly execution?: {
    readonly startTime: number;
    readonly endTime: number;
    readonly exitCode: number | null;
  };
}

const root = resolve(import.meta.dirname, "..");
const SUMMARIES = join(root, ".turbo", "runs");

/**
 * Returns the results of these tasks and of those that they depend on. A failed task does not stop
 * the others.
 */
export async function runTasks(
  tasks: readonly string[],
): Promise<{ hasPassed: boolean; results: TaskResult[] }> {
  Object.assign(process.env, {
    TEST_MACHINE: digestOfMachine(),
    WAGGLE_BUILT_PROGRAM: join(root, "apps/swarm-node/.cache/program/bundle/main.js"),
    pnpm_config_script_shell: join(root, "scripts", "timed-shell.sh"),
  });
  rmSync(SUMMARIES, { recursive: true, force: true });
  const hasPassed = await runTurbo([...tasks, "--continue=always", "--summarize"]);
  return { hasPassed, results: readSummary().flatMap(resultOf) };
}

/** There is no summary if turbo refused its configuration. */
function readSummary(): readonly TurboTask[] {
  const [file] = existsSync(SUMMARIES) ? readdirSync(SUMMARIES) : [];
  if (file === undefined) return [];
  return (JSON.parse(readFileSync(join(SUMMARIES, file), "utf8")) as { tasks: TurboTask[] }).tasks;
}

function resultOf({ taskId, task, logFile, cache, execution }: TurboTask): TaskResult[] {
  if (execution === undefined) return [];
  return [
    {
      id: taskId,
      task,
      hasPassed: execution.exitCode === 0,
      isCached: cache.status === "HIT",
      seconds: (execution.endTime - execution.startTime) / 1000,
      log: logFile === undefined ? "" : readLog(join(root, logFile)),
    },
  ];
}

function readLog(file: string): string {
  return existsSync(file) ? readFileSync(file, "utf8") : "";
}
