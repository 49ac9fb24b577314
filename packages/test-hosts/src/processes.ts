import { readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { runCommand } from "./command.ts";

const POLL_MS = 10;

/** Where `ip netns` stores namespaces. All hosts share it. */
const NAMED_NAMESPACES = "/var/run/netns";

/** How reading below `/proc/PID` fails when the process has ended. */
const GONE: readonly string[] = ["ENOENT", "ESRCH"];

interface ProcessStatus {
  /**
   * The start time in clock ticks since boot, which distinguishes the process from a later one with
   * the same pid.
   */
  readonly startTicks: number;
  /** Whether it has exited, but has not been reaped by its parent. */
  readonly isZombie: boolean;
}

/** Undefined if there is no such process. */
export async function readProcess(pid: number): Promise<ProcessStatus | undefined> {
  const text = await unless(GONE, readFile(`/proc/${pid}/stat`, "utf8"));
  if (text === undefined) return undefined;
  // The name, in parentheses, may hold spaces and parentheses itself.
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  return { startTicks: Number(fields[19]), isZombie: fields[0] === "Z" || fields[0] === "X" };
}

/**
 * Resolves to undefined if `reading` fails with one of these codes. Other errors are rethrown,
 * because they do not show that the process is gone.
 */
async function unless<T>(codes: readonly string[], reading: Promise<T>): Promise<T | undefined> {
  try {
    return await reading;
  } catch (error) {
    if (codes.includes((error as NodeJS.ErrnoException).code ?? "")) return undefined;
    throw error;
  }
}

export async function isAlive(pid: number): Promise<boolean> {
  return (await readProcess(pid))?.isZombie === false;
}

/** Which processes belong to a set of hosts. */
export interface ProcessSelector {
  /**
   * Files that hold the hosts' network and UTS namespaces. A process with its own network keeps the
   * host's name.
   */
  readonly namespaces: readonly string[];
  /**
   * Name of the control group that holds the containers, which have network namespaces of their
   * own.
   */
  readonly controlGroup: string;
}

/** Processes that run in these namespaces or in this control group. */
export async function findProcesses(belongings: ProcessSelector): Promise<number[]> {
  const namespaces = new Set(await Promise.all(belongings.namespaces.map(identify)));
  namespaces.delete(undefined);
  const isMember = async (pid: number): Promise<boolean> => {
    const own = await Promise.all(
      ["net", "uts"].map((kind) => identify(`/proc/${pid}/ns/${kind}`)),
    );
    const groups = await unless(GONE, readFile(`/proc/${pid}/cgroup`, "utf8"));
    const isInGroup = groups?.includes(`/${belongings.controlGroup}/`) === true;
    return (isInGroup || own.some((each) => namespaces.has(each))) && (await isAlive(pid));
  };
  const pids = (await readdir("/proc")).filter((name) => /^\d+$/.test(name)).map(Number);
  const members = await Promise.all(pids.map(isMember));
  return pids.filter((_, index) => members[index]);
}

/**
 * Returns a namespace's identity (device and inode), which is the same for all files that refer to
 * it.
 */
async function identify(file: string): Promise<string | undefined> {
  // Some processes of the system let nobody look at their namespaces. None of them runs on a host.
  const found = await unless([...GONE, "EACCES"], stat(file));
  return found === undefined ? undefined : `${found.dev}:${found.ino}`;
}

/**
 * Sends `SIGKILL` to all processes of the hosts, and to those that they start meanwhile, until none
 * is left. Then removes their named network namespaces and WireGuard sockets, as a reboot does.
 */
export async function killProcesses(belongings: ProcessSelector, timeoutMs: number): Promise<void> {
  const running = await findProcesses(belongings);
  const named = await namedNamespacesOf(running);
  const sockets = (await Promise.all(running.map(wireGuardSocketsOf))).flat();
  await poll("the processes on the hosts to end", timeoutMs, async () => {
    const pids = await findProcesses(belongings);
    for (const pid of pids) {
      try {
        process.kill(pid, "SIGKILL");
      } catch {
        // It has ended by itself.
      }
    }
    await Promise.all(pids.map((pid) => thaw(pid, belongings.controlGroup)));
    return pids.length === 0;
  });
  // A node may have removed one before it was killed.
  for (const name of named) await runCommand(["ip", "netns", "delete", name]).catch(() => "");
  for (const socket of sockets) await rm(socket, { force: true });
}

/** The socket of a `wireguard-go`, which it leaves in a folder that the hosts share. */
async function wireGuardSocketsOf(pid: number): Promise<string[]> {
  const command = await unless(GONE, readFile(`/proc/${pid}/cmdline`, "utf8"));
  const [, device] = /^(?:[^\0]*\/)?wireguard-go\0([\w-]+)\0$/.exec(command ?? "") ?? [];
  return device === undefined ? [] : [`/var/run/wireguard/${device}.sock`];
}

/** With control groups of version 1, a frozen process ends only when its group is thawed. */
async function thaw(pid: number, controlGroup: string): Promise<void> {
  const groups = await unless(GONE, readFile(`/proc/${pid}/cgroup`, "utf8"));
  const path = /^\d+:freezer:(.*)$/m.exec(groups ?? "")?.[1];
  if (path?.includes(`/${controlGroup}/`) !== true) return;
  // The group may be gone.
  await writeFile(`/sys/fs/cgroup/freezer${path}/freezer.state`, "THAWED").catch(() => undefined);
}

async function namedNamespacesOf(pids: readonly number[]): Promise<string[]> {
  const names = (await unless(GONE, readdir(NAMED_NAMESPACES))) ?? [];
  const named = await Promise.all(names.map((name) => identify(join(NAMED_NAMESPACES, name))));
  const used = await Promise.all(pids.map((pid) => identify(`/proc/${pid}/ns/net`)));
  return names.filter((_, index) => named[index] !== undefined && used.includes(named[index]));
}

/**
 * Polls until `isDone` resolves to true.
 * @throws after the timeout.
 */
export async function poll(
  what: string,
  timeoutMs: number,
  isDone: () => Promise<boolean>,
): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  while (!(await isDone())) {
    if (performance.now() > deadline) throw new Error(`waited ${timeoutMs} ms for ${what}`);
    await sleep(POLL_MS);
  }
}
