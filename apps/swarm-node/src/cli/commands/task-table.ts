import {
  type Client,
  ClientError,
  type Filters,
  isClientError,
  type LocalTaskJson,
  type ServiceJson,
  type TaskJson,
} from "@waggle/client";
import { isNotFound } from "@waggle/client/internal";
import { imageOfService } from "@waggle/client/internal/images";
import type { CliIo, FormatOptions } from "../../io/cli-io.ts";
import { ago, oneLine, renderJson, shortId } from "../../io/output.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import { FILTERED_IDS_MAX } from "../../limits.ts";
import { isGlobal } from "./service-mode.ts";

/** Prints tasks by service and slot. In each slot, the newest comes first. */
export async function printTasks(
  client: Client,
  filters: Filters,
  options: FormatOptions,
  io: CliIo,
): Promise<void> {
  const tasks = await client.tasks.list({ filters });
  // The API omits `Slot` and `NodeID` if they are zero. Add them, because this command's JSON
  // output has always included them.
  const complete = () => tasks.map((task) => ({ Slot: 0, NodeID: "", ...task }));
  io.out(
    options.format === "json" ? renderJson(complete()) : await renderTasks(client, tasks, options),
  );
}

async function renderTasks(
  client: Client,
  tasks: readonly TaskJson[],
  options?: TableOptions,
): Promise<string> {
  const nodes = await listByIds(
    client.nodes,
    tasks.flatMap(({ NodeID }) => NodeID ?? []),
  );
  const services = await listByIds(
    client.services,
    tasks.map(({ ServiceID }) => ServiceID),
  );
  const hosts = new Map(nodes.map((node) => [node.ID, node.Description.Hostname]));
  const byId = new Map(services.map((service) => [service.ID, service]));
  const hostOf = ({ NodeID: id = "" }: TaskJson): string => hosts.get(id) ?? id;
  const nameOf = (task: TaskJson): string => {
    const spec = byId.get(task.ServiceID)?.Spec;
    return spec ? taskName(spec, task, hostOf(task)) : `${task.ServiceID}.${task.Slot ?? 0}`;
  };
  const sorted = tasks.toSorted((a, b) => a.ServiceID.localeCompare(b.ServiceID) || bySlot(a, b));
  const rows = sorted.map((task) => [
    shortId(task.ID),
    nameOf(task),
    shownImage(task.Spec.ContainerSpec.Image, byId.get(task.ServiceID)),
    hostOf(task),
    task.DesiredState,
    `${task.Status.State} ${ago(task.Status.Timestamp)}`,
    task.Status.Err ?? "",
  ]);
  return renderTable(["ID", "NAME", "IMAGE", "NODE", "DESIRED", "CURRENT", "ERROR"], rows, options);
}

async function listByIds<T>(
  objects: { list(options: { readonly filters: Filters }): Promise<readonly T[]> },
  ids: readonly string[],
): Promise<T[]> {
  const distinct = [...new Set(ids)];
  const found: T[] = [];
  while (distinct.length > 0) {
    found.push(...(await objects.list({ filters: { id: distinct.splice(0, FILTERED_IDS_MAX) } })));
  }
  return found;
}

/**
 * The image of a service or of one of its tasks. Only the spec that has this image knows its tag.
 */
export function shownImage(image: string, service: ServiceJson | undefined): string {
  if (service === undefined) return image;
  const spec = [service.Spec, service.PreviousSpec].find(
    (each) => each?.TaskTemplate.ContainerSpec.Image === image,
  );
  if (spec === undefined && "com.docker.stack.image" in service.Spec.Labels) return image;
  return imageOfService(image, service.Spec.Name, (spec ?? service.Spec).Labels);
}

/** The name that `exec` and `explain task` accept. */
export function taskName(spec: ServiceJson["Spec"], task: TaskJson, hostname: string): string {
  return `${spec.Name}.${isGlobal(spec.Mode) ? hostname : (task.Slot ?? 0)}`;
}

export interface LocalTasks {
  readonly tasks: readonly LocalTaskJson[];
  readonly hostname: string;
}

/**
 * The fallback for a manager-only request that failed with `error`. Returns the node's own tasks
 * with these names, or all of them, if the node is a worker or has no quorum. Otherwise throws
 * `error` again.
 */
export async function fallBackToLocalTasks(
  client: Client,
  error: unknown,
  names: readonly string[] | undefined,
  io: CliIo,
): Promise<LocalTasks> {
  if (!isClientError(error) || error.status === 0 || isNotFound(error)) throw error;
  const { Swarm: swarm, Name: hostname } = await client.info();
  if (swarm.ControlAvailable && swarm.AloneSince === undefined) throw error;
  const found = new Map<string, LocalTaskJson>();
  for (const name of names ?? [undefined]) {
    const tasks = await client.tasks.listLocal({ name }).catch(() => Promise.reject(error));
    if (name !== undefined && tasks.length === 0) {
      const message = `this node has no task of ${name}, and cannot ask other nodes. ${error.message}`;
      throw new ClientError(error.code, message, { status: error.status, reason: error.reason });
    }
    for (const task of tasks) found.set(task.ID, task);
  }
  const why =
    swarm.AloneSince === undefined
      ? "This node is a worker"
      : `This node last reached the managers ${ago(swarm.AloneSince)}`;
  io.err(`${why}, so only its own tasks are shown.\n`);
  return { tasks: [...found.values()], hostname: oneLine(hostname) };
}

export function renderLocalTasks({ tasks, hostname }: LocalTasks, options: FormatOptions): string {
  if (options.format === "json") return renderJson(tasks);
  const sorted = tasks.toSorted(
    (a, b) => a.ServiceName.localeCompare(b.ServiceName) || bySlot(a, b),
  );
  const rows = sorted.map(({ Status: status, ...task }) => [
    shortId(task.ID),
    `${task.ServiceName}.${task.Slot ?? hostname}`,
    task.Image,
    task.DesiredState,
    `${status.State} ${ago(status.Timestamp)}`,
    // A worker has no `explain`, so this is the only place that says why a task waits.
    status.State === "running"
      ? ""
      : [...new Set([status.Err, status.Message])].filter(Boolean).join("; "),
  ]);
  return renderTable(["ID", "NAME", "IMAGE", "DESIRED", "CURRENT", "MESSAGE"], rows, options);
}

/** Orders the tasks of one service. In each slot, the newest comes first. */
export function bySlot(a: TaskJson | LocalTaskJson, b: TaskJson | LocalTaskJson): number {
  // Sort by creation time where available. In a start-first update, the old task's last status is
  // newer than the new task's.
  const timeOf = (task: typeof a): number =>
    Date.parse("CreatedAt" in task ? task.CreatedAt : task.Status.Timestamp);
  const newer = timeOf(b) - timeOf(a);
  return (a.Slot ?? 0) - (b.Slot ?? 0) || newer;
}
