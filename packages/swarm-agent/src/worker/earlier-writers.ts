import { posix } from "node:path";
import { hasEnded, type Mount, type Task } from "@waggle/swarm-state";
import {
  dataPathOf,
  orAborted,
  orTimeout,
  pathsOverlap,
  sleep,
  STACK_LABEL,
  taskName,
} from "@waggle/swarm-state/internal";
import { expanderOf, type TemplateNode } from "../base/templates.ts";
import type { AgentClock } from "../clock.ts";
import type { Executor, RunningContainer, StepOptions } from "../executor.ts";
import type { TaskRunner } from "./task-runner.ts";

/**
 * Poll interval of a task that waits for an earlier writer of its data to stop. The exit of a known
 * task is noticed immediately.
 */
export const WRITERS_CHECK_MS = 1_000;

/**
 * Data that outlive a task: `volume NAME`, with its subpath if it has one, or a path of the host.
 */
type DataKey = string;

/** The data that the task writes to. @throws ExecutorError `spec-unsupported`. */
export function dataOf(task: Task, node: () => TemplateNode): readonly DataKey[] {
  const expand = (text: string): string =>
    text.includes("{{") ? expanderOf(task, node())(text) : text;
  const kept = task.keptVolumes === undefined ? [] : (task.status.volumes ?? task.keptVolumes);
  return [
    ...(task.spec.container.mounts ?? []).flatMap((mount) => dataKeysOf(mount, expand)),
    ...kept.map(({ name }) => `volume ${name}`),
  ];
}

/** The data that can be written through the mount. */
function dataKeysOf(
  mount: Omit<Mount, "target">,
  expand: (text: string) => string = (text) => text,
): readonly DataKey[] {
  const { type, readOnly, volume } = mount;
  if (readOnly || mount.source === "" || (type !== "bind" && type !== "volume")) return [];
  const source = expand(mount.source);
  const path = dataPathOf({ ...mount, source });
  return [
    ...(type === "volume" ? [`volume ${posix.join(source, volume?.subpath ?? "", ".")}`] : []),
    ...(path === undefined ? [] : [posix.resolve(expand(path))]),
  ];
}

/** The first of `own` that is one of `others`, contains one, or is inside of one. */
export function findSharedData(
  own: readonly DataKey[],
  others: readonly DataKey[],
): DataKey | undefined {
  return own.find((one) => others.some((other) => pathsOverlap(one, other)));
}

export interface NodeTasks {
  readonly executors: readonly Executor[];
  /** Includes those of tasks that are being removed. */
  readonly runners: () => readonly TaskRunner[];
  readonly node: () => TemplateNode;
  readonly clock: AgentClock;
}

/**
 * Resolves when nothing that should stop can write to the task's data any more. Tasks that should
 * run share their data on purpose. A task that stops waits for no other, so there is no deadlock.
 * @throws ExecutorError `temporary` if the executor cannot be asked.
 */
export async function untilEarlierWritersEnd(
  tasks: NodeTasks,
  task: Task,
  options: StepOptions,
): Promise<void> {
  const { signal, onProgress } = options;
  const data = dataOf(task, tasks.node);
  if (data.length === 0) return;
  const report = (why: string): void => onProgress?.(why, "waits-for-writer");
  for (;;) {
    signal.throwIfAborted();
    const stopping = findStopping(tasks, data);
    if (stopping !== undefined) {
      const { runner, place } = stopping;
      report(`waits for task ${taskName(runner.task())}, which still uses ${place}, to stop`);
      await orAborted(orTimeout(tasks.clock, WRITERS_CHECK_MS, runner.stop()), signal);
      continue;
    }
    const why = await orAborted(findUntrackedWriter(tasks, task, data, options), signal);
    if (why !== undefined) {
      report(why);
      await sleep(tasks.clock, WRITERS_CHECK_MS, signal);
    } else if (findStopping(tasks, data) === undefined) return;
  }
}

function findStopping(
  { runners, node }: NodeTasks,
  data: readonly DataKey[],
): { runner: TaskRunner; place: DataKey } | undefined {
  for (const runner of runners()) {
    if (!runner.isStopping()) continue;
    try {
      const place = findSharedData(
        data,
        dataOf({ ...runner.task(), status: runner.status() }, node),
      );
      if (place !== undefined) return { runner, place };
    } catch {
      // A task with a broken template has never started.
    }
  }
  return undefined;
}

/**
 * Queries the executor for earlier writers. It also knows tasks whose record was lost, tasks that
 * could not be stopped, and foreign containers.
 */
async function findUntrackedWriter(
  { executors, runners }: NodeTasks,
  task: Task,
  data: readonly DataKey[],
  { signal }: StepOptions,
): Promise<string | undefined> {
  const executor = executors.find((each) => each.supports(task));
  if (executor?.runningContainers === undefined) {
    const held = (await executor?.heldTaskIds?.()) ?? [];
    const known = new Set(runners().map((runner) => runner.task().id));
    const lost = held.find((taskId) => !known.has(taskId));
    return lost && `waits for task ${lost}, which has no record and may use ${data[0]}, to stop`;
  }
  const containers = await executor.runningContainers({ signal });
  const live = runners().filter((runner) => !hasEnded({ status: runner.status() }));
  const liveIds = new Set(live.map((runner) => runner.task().id));
  for (const container of containers) {
    const { taskId, name, mounts } = container;
    if (taskId === undefined ? !isFromCompose(container, task) : liveIds.has(taskId)) continue;
    const place = findSharedData(
      data,
      mounts.flatMap((mount) => dataKeysOf(mount)),
    );
    if (place === undefined) continue;
    return taskId === undefined
      ? `waits for container ${name} of Docker Compose, which uses ${place}: run \`docker stop ${name}\` on the task's node`
      : `waits for task ${name}, which still uses ${place}, to stop`;
  }
  return undefined;
}

/** Whether `docker compose` runs the task's service in the container. */
function isFromCompose({ labels }: RunningContainer, { service }: Task): boolean {
  const project = labels["com.docker.compose.project"];
  if (project === undefined || project !== service.labels[STACK_LABEL]) return false;
  return service.name === `${project}_${labels["com.docker.compose.service"]}`;
}
