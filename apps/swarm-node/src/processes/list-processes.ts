import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import { promisify } from "node:util";
import { codeOf } from "../errors.ts";

/** A running process on this machine. Zombies are not included. */
export interface ProcessEntry {
  readonly pid: number;
  readonly parentPid: number;
  /** The program and its arguments, separated by spaces. */
  readonly command: string;
}

const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;
const ENDED = ["ENOENT", "ESRCH"];

export async function listProcesses(): Promise<readonly ProcessEntry[]> {
  if (process.platform !== "linux") return listByPs();
  const pids = (await readdir("/proc")).filter((name) => /^\d+$/.test(name)).map(Number);
  const entries = await Promise.all(pids.map(readProcess));
  return entries.filter((entry) => entry !== undefined);
}

export async function isRunning(pid: number): Promise<boolean> {
  if (process.platform !== "linux") return (await listByPs()).some((entry) => entry.pid === pid);
  try {
    // Read synchronously: a node may call this every second, and using the thread pool costs ten
    // times more than the read.
    return parentIn(readFileSync(`/proc/${pid}/stat`, "latin1")) !== undefined;
  } catch (error) {
    // Another error, such as a lack of file descriptors, says nothing about the process.
    return !ENDED.includes(codeOf(error));
  }
}

/** The parent's pid in the text of `/proc/PID/stat`. `undefined` for a zombie. */
function parentIn(stat: string): number | undefined {
  // The program name is in brackets, and can contain spaces and brackets.
  const [state, parentPid] = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return state === "Z" || state === "X" ? undefined : Number(parentPid);
}

/** Reads `/proc`, because container images often have no `ps`. */
async function readProcess(pid: number): Promise<ProcessEntry | undefined> {
  try {
    const parentPid = parentIn(await readFile(`/proc/${pid}/stat`, "latin1"));
    if (parentPid === undefined) return undefined;
    const command = await readFile(`/proc/${pid}/cmdline`, "utf8");
    return {
      pid,
      parentPid,
      command: command.replace(/\0+$/, "").replaceAll("\0", " "),
    };
  } catch {
    // The process has ended in the meantime.
    return undefined;
  }
}

async function listByPs(): Promise<readonly ProcessEntry[]> {
  const columns = ["pid=", "ppid=", "stat=", "args="].flatMap((column) => ["-o", column]);
  const { stdout } = await promisify(execFile)("ps", ["-A", "-ww", ...columns], {
    maxBuffer: OUTPUT_BYTES_MAX,
  });
  return stdout.split("\n").flatMap((line) => {
    const [, pid, parentPid, state, command] = /^\s*(\d+)\s+(\d+)\s+(\S+)\s*(.*)$/.exec(line) ?? [];
    if (command === undefined || state?.startsWith("Z") !== false) return [];
    return [{ pid: Number(pid), parentPid: Number(parentPid), command }];
  });
}
