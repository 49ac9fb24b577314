import { mkdir, readFile, readdir, rmdir, writeFile } from "node:fs/promises";
import { constants } from "node:os";
import { basename, dirname, join } from "node:path";
import type { ResourceAmounts } from "@waggle/swarm-state";
import { sleep } from "@waggle/swarm-state/internal";
import { type AgentClock, monotonicMs } from "../../clock.ts";
import { ExecutorError, startFailed, systemCodeOf, textOf } from "../../errors.ts";
import { KILL_TIMEOUT_MS } from "../../limits.ts";
import { readKernelFile } from "../../system/files.ts";
import { kill } from "../../system/processes.ts";
import { KILLED_POLL_MS } from "../limits.ts";
import { findHierarchies } from "./hierarchies.ts";
import type { CgroupHierarchy, HierarchySources, LimitedResource } from "./hierarchies.ts";
import { limitedResources, settingsFor } from "./settings.ts";

/** The group that contains those of all tasks. */
const TASKS_GROUP = "waggle";

/**
 * Arguments: the groups, `--`, the command. `0` means the process that writes it. `exec` keeps the
 * pid.
 */
const ENTER_SCRIPT =
  'while [ "$1" != -- ]; do echo 0 >"$1/cgroup.procs" || exit 125; shift; done; shift; exec "$@"';

/**
 * Limits the resources of tasks with the control groups of Linux. A group is named by its folder.
 */
export interface ControlGroups {
  /** What this node can limit. */
  resources(): Promise<readonly LimitedResource[]>;
  /**
   * The groups that a task needs. Empty if it has no limits.
   * @throws ExecutorError `platform-unsupported`.
   */
  groupsFor(taskId: string, limits: ResourceAmounts): Promise<readonly string[]>;
  /** Creates these groups with their limits. @throws ExecutorError `start-failed`. */
  create(taskId: string, limits: ResourceAmounts): Promise<void>;
}

export function createControlGroups(sources?: HierarchySources): ControlGroups {
  let found: Promise<readonly CgroupHierarchy[]> | undefined;
  const hierarchies = (): Promise<readonly CgroupHierarchy[]> =>
    (found ??= findHierarchies(sources));
  const resources = async (): Promise<readonly LimitedResource[]> =>
    (await hierarchies()).flatMap((hierarchy) => hierarchy.resources);
  const needed = async (limits: ResourceAmounts): Promise<readonly CgroupHierarchy[]> =>
    (await hierarchies()).filter((hierarchy) => settingsFor(hierarchy, limits).length > 0);
  return {
    resources,
    groupsFor: async (taskId, limits) => {
      const available = await resources();
      const missing = limitedResources(limits).find((resource) => !available.includes(resource));
      if (missing !== undefined) {
        throw new ExecutorError(
          "platform-unsupported",
          `this node cannot limit the ${missing} of processes: it needs Linux and write access to its control groups; run it as root`,
        );
      }
      return (await needed(limits)).map(({ parent }) => join(parent, TASKS_GROUP, taskId));
    },
    create: async (taskId, limits) => {
      const failed = (cause: unknown): never => {
        throw startFailed(`could not limit its resources: ${textOf(cause)}`, cause);
      };
      for (const hierarchy of await needed(limits)) {
        await createGroup(hierarchy, taskId, limits).catch(failed);
      }
    },
  };
}

async function createGroup(
  hierarchy: CgroupHierarchy,
  taskId: string,
  limits: ResourceAmounts,
): Promise<void> {
  const tasks = join(hierarchy.parent, TASKS_GROUP);
  const group = join(tasks, taskId);
  if (hierarchy.isDelegated === true) await moveToLeaf(hierarchy.parent);
  if (hierarchy.version === 2) {
    const enabled = hierarchy.resources.map((resource) => `+${resource}`).join(" ");
    await writeFile(join(hierarchy.parent, "cgroup.subtree_control"), enabled);
    await mkdir(tasks, { recursive: true });
    await writeFile(join(tasks, "cgroup.subtree_control"), enabled);
  }
  await mkdir(group, { recursive: true });
  for (const { file, value, isOptional = false } of settingsFor(hierarchy, limits)) {
    try {
      await writeFile(join(group, file), value);
    } catch (error) {
      if (!isOptional) throw error;
    }
  }
}

/**
 * Moves a cgroup's processes into a leaf, because only a cgroup without processes can enable
 * controllers for its children.
 */
async function moveToLeaf(group: string): Promise<void> {
  const leaf = join(group, "init");
  await mkdir(leaf, { recursive: true });
  for (const pid of (await readFile(join(group, "cgroup.procs"), "utf8")).match(/\d+/g) ?? []) {
    await writeFile(join(leaf, "cgroup.procs"), pid);
  }
}

/** Returns a command prefix that runs a command in the groups. */
export function enterGroups(groups: readonly string[]): readonly string[] {
  return groups.length === 0
    ? []
    : ["/bin/sh", "-c", ENTER_SCRIPT, "waggle-limits", ...groups, "--"];
}

/** Whether the kernel ended a process because its group reached its memory limit. */
export async function ranOutOfMemory(groups: readonly string[]): Promise<boolean> {
  for (const group of groups) {
    for (const file of ["memory.events", "memory.oom_control"]) {
      const text = await readKernelFile(join(group, file));
      if (/^oom_kill [1-9]/m.test(text)) return true;
    }
  }
  return false;
}

/**
 * Kills what still runs in the groups, and deletes them. Idempotent.
 * @throws ExecutorError `temporary`.
 */
export async function removeGroups(groups: readonly string[], clock: AgentClock): Promise<void> {
  const untilMs = monotonicMs(clock) + KILL_TIMEOUT_MS;
  for (const group of groups) {
    while (!(await removeGroup(group))) {
      if (monotonicMs(clock) >= untilMs) {
        throw new ExecutorError("temporary", `processes in ${group} did not end after SIGKILL`);
      }
      await sleep(clock, KILLED_POLL_MS);
    }
    const tasks = dirname(group);
    // Fails while other tasks have groups.
    if (basename(tasks) === TASKS_GROUP) await rmdir(tasks).catch(() => undefined);
  }
}

/**
 * Removes a cgroup and its children. If processes remain, kills them and returns false, so that the
 * caller retries.
 */
async function removeGroup(group: string): Promise<boolean> {
  try {
    await rmdir(group);
    return true;
  } catch (error) {
    if (systemCodeOf(error) === "ENOENT") return true;
    if (systemCodeOf(error) !== "EBUSY") throw error;
  }
  for (const entry of await readdir(group, { withFileTypes: true })) {
    if (entry.isDirectory()) await removeGroup(join(group, entry.name));
  }
  const pids = await readKernelFile(join(group, "cgroup.procs"));
  for (const pid of pids.split("\n").map(Number)) {
    // 0 is a process that this node cannot see.
    if (pid > 1) kill(pid, constants.signals.SIGKILL);
  }
  return false;
}
