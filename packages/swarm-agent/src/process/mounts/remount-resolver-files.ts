import { existsSync, unwatchFile, watchFile } from "node:fs";
import { readFile, realpath, stat } from "node:fs/promises";
import { runProgram } from "../../system/run-program.ts";
import { findMainPid } from "../process-state.ts";
import type { TaskFiles } from "../task-files.ts";

/** Timeout for remounting one of a task's files in `/etc`. */
const NAME_FILE_MOUNT_MS = 10_000;

/**
 * How often the host's files are checked for replacement, which drops the tasks' mounts over them.
 */
const NAME_FILES_POLL_MS = 250;

/**
 * Remounts the task's own files in `/etc`, now and whenever the host replaces its files, which
 * makes the kernel drop the mounts on them in all namespaces. Returns a function that stops
 * watching.
 */
export function keepResolverFilesMounted(files: TaskFiles, etc = "/etc"): () => void {
  const pairs = [
    [files.resolver, `${etc}/resolv.conf`],
    [files.hosts, `${etc}/hosts`],
    [files.passwd, `${etc}/passwd`],
    [files.group, `${etc}/group`],
  ] as const;
  // Most tasks have no such file.
  const own = pairs.filter(([source]) => existsSync(source));
  const stops = own.map(([source, target]) => {
    let last = Promise.resolve();
    // The node's file may be missing for a moment, and the task may have ended.
    const check = (): void => {
      last = last.then(() => restore(files, source, target)).catch(() => undefined);
    };
    // All watchers of a path share one timer.
    watchFile(target, { interval: NAME_FILES_POLL_MS, persistent: false }, check);
    check();
    return () => unwatchFile(target, check);
  });
  return () => stops.forEach((stop) => stop());
}

async function restore(files: TaskFiles, source: string, target: string): Promise<void> {
  const pid = await findMainPid(files);
  if (pid === undefined) return;
  const path = await realpath(target);
  const [ofNode, ofTask] = [await stat(path), await stat(`/proc/${pid}/root${path}`)];
  if (ofNode.dev !== ofTask.dev || ofNode.ino !== ofTask.ino) return;
  if (!(await hasOwnMounts(pid))) return;
  const mount = ["mount", "--no-mtab", "-o", "bind,ro", source, path];
  await runProgram("nsenter", [`--mount=/proc/${pid}/ns/mnt`, "--", ...mount], {
    timeoutMs: NAME_FILE_MOUNT_MS,
  });
}

/**
 * Whether the process has a private mount namespace yet. A new task may still be in the node's, or
 * propagate mounts to it.
 */
async function hasOwnMounts(pid: number): Promise<boolean> {
  if ((await stat(`/proc/${pid}/ns/mnt`)).ino === (await stat("/proc/self/ns/mnt")).ino) {
    return false;
  }
  return !/^(\S+ ){4}\/ \S+ shared:/m.test(await readFile(`/proc/${pid}/mountinfo`, "utf8"));
}
