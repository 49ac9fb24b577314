import { mkdir, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { ignoreCodes, readKernelFile, readText } from "../../system/files.ts";
import { tryKill } from "../../system/processes.ts";
import { READ_START_TIME } from "../identity.ts";
import { EXEC_SWEEPS_MAX } from "../limits.ts";
import type { TaskFiles } from "../task-files.ts";

/**
 * Marks the programs of `docker exec` and `docker cp`, and all that they start. Its value is the
 * task's folder.
 */
export const EXEC_VARIABLE = "WAGGLE_EXEC";

/**
 * Arguments: the record's file, the command. Writes pid and start time, as the task's shell does.
 */
const RECORD_SCRIPT = `
${READ_START_TIME}
printf '%s %s\\n' "$$" "$waggle_start" >"$1" || exit 125
shift; exec "$@"`;

/**
 * Returns a command prefix that records the command in `file`. The command must lead its process
 * group.
 */
export function recordExec(file: string): readonly string[] {
  return ["/bin/sh", "-c", RECORD_SCRIPT, "waggle-exec", file];
}

/**
 * Creates the folder for exec records. Call it before starting a program in the task: without the
 * folder, {@link killExecs} does nothing.
 */
export async function ensureExecRecordFolder({ execs }: TaskFiles): Promise<void> {
  // Not recursive: the folder of a removed task must not come back.
  await mkdir(execs, { mode: 0o700 }).catch(() => undefined);
}

/** Kills what `docker exec` and `docker cp` started in a task, also under an earlier agent. */
export async function killExecs(files: TaskFiles): Promise<void> {
  const { table } = files;
  const records = await readdir(files.execs).catch(() => undefined);
  if (records === undefined) return;
  const isSameBoot = (await files.launchedInBoot()) === (await table.bootId());
  for (const name of isSameBoot ? records : []) {
    // A task must end on a broken disk too. The sweep below finds the process without its record.
    const line = (await readText(join(files.execs, name)).catch(ignoreCodes("EIO"))) ?? "";
    const identity = table.parseIdentity(line.trim());
    if (identity !== undefined && (await table.isAlive(identity))) tryKill(-identity.pid);
  }
  // A process can start another one while it is found and killed.
  for (let sweep = 0; sweep < EXEC_SWEEPS_MAX; sweep++) {
    if (!(await killMarked(`${EXEC_VARIABLE}=${files.directory}`))) break;
  }
  // On a read-only disk, the records go with the task's folder later.
  await rm(files.execs, { recursive: true, force: true, maxRetries: 5 }).catch(() => undefined);
}

/**
 * Kills the processes that have this environment entry, including those that left their group or
 * outlived its leader. Linux only. Returns whether there were any.
 */
async function killMarked(variable: string): Promise<boolean> {
  let isFound = false;
  for (const name of await readdir("/proc").catch(() => [])) {
    if (!/^\d+$/.test(name)) continue;
    const environment = await readKernelFile(`/proc/${name}/environ`);
    if (!environment.split("\0").includes(variable)) continue;
    isFound = true;
    tryKill(Number(name));
  }
  return isFound;
}
