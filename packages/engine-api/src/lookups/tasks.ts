import type { ControlApi } from "@waggle/swarm-manager";
import type { Task, TaskAccess } from "@waggle/swarm-state";
import { hostnameOf, replicaNumber } from "@waggle/swarm-state/internal";
import { queryEngine } from "../engine/query-engine.ts";
import { forwardToEngine } from "../engine/forward.ts";
import { proxyWithNetworkNames } from "../engine/network-names.ts";
import { EngineApiError, toApiError, unimplemented } from "../errors.ts";
import type { Exchange, Handler, Reply } from "../http/exchange.ts";
import { TASK_PREFIX_CHARS_MIN } from "../limits.ts";
import type { EnginePorts } from "../ports.ts";

const ID_OR_PREFIX = new RegExp(`^[0-9a-z]{${TASK_PREFIX_CHARS_MIN},25}$`);

/**
 * `SERVICE.SLOT`; for global services `SERVICE.NODEID` or `SERVICE.HOSTNAME`. Names of services
 * have no dots.
 */
const REPLICA = /^([^.]+)\.(.+)$/;

const FULL_NAME = /^[^.]+\.[0-9a-z]+\.[0-9a-z]{25}$/;

/**
 * Creates a handler below `/containers/:id` that also finds running tasks on any node. Containers
 * of the node's Docker Engine come first.
 */
export function taskHandler(handler: (exchange: Exchange, task: Task) => Promise<Reply>): Handler {
  return async (exchange) => {
    const { ports, params } = exchange;
    const name = params["id"] ?? "";
    const tasks = await findTasks(ports, name);
    if (tasks.length === 0) return forwardContainer(exchange, name);
    const path = `/containers/${encodeURIComponent(name)}/json`;
    if ((await queryEngine(ports, { path })) !== undefined) return forwardContainer(exchange, name);
    return handler(exchange, chooseTask(tasks, name));
  };
}

/** Finds a running task by the names that `exec` accepts. @throws EngineApiError 400, 404 */
export async function requireRunningTask(control: ControlApi, name: string): Promise<Task> {
  const task = newestRunning(await tasksNamed(control, name), name);
  if (task !== undefined) return task;
  throw new EngineApiError(404, `no running task has the name ${name}`, {
    reason: "no-such-container",
  });
}

/**
 * Opens access to the commands, files and ports of a task.
 *
 * @throws EngineApiError 501 if the node does not support it; TaskAccessError.
 */
export function accessTask(
  ports: EnginePorts,
  task: Task,
  signal: AbortSignal,
): Promise<TaskAccess> {
  if (ports.tasks === undefined) {
    throw unimplemented("this node supports neither exec nor cp for tasks");
  }
  return ports.tasks.access(task, { signal });
}

function forwardContainer(exchange: Exchange, name: string): Promise<Reply> {
  const { ports, request } = exchange;
  const isInspection = request.method === "GET" && /\/json(?:\?|$)/.test(request.url ?? "");
  const hasTasks = ports.tasks !== undefined && ports.control() !== undefined;
  if (ports.engine?.() === undefined && (isInspection || hasTasks)) {
    const isBlind = hasTasks && !ports.swarm.status().controlAvailable;
    const message = `No such container: ${name}`;
    throw isBlind
      ? new EngineApiError(404, `${message}: tasks cannot be found while the swarm has no leader`)
      : new EngineApiError(404, message, { reason: "no-such-container" });
  }
  return isInspection ? proxyWithNetworkNames(exchange) : forwardToEngine(exchange);
}

/**
 * Finds tasks by name. Returns none without a leader, because local containers must not depend on
 * the swarm.
 */
async function findTasks(ports: EnginePorts, name: string): Promise<readonly Task[]> {
  const control = ports.control();
  if (ports.tasks === undefined || control === undefined) return [];
  if (!ports.swarm.status().controlAvailable) return [];
  try {
    return await tasksNamed(control, name);
  } catch (cause) {
    const { status } = toApiError(cause);
    if (status === 404 || status === 503) return [];
    throw cause;
  }
}

async function tasksNamed(control: ControlApi, name: string): Promise<readonly Task[]> {
  if (ID_OR_PREFIX.test(name) || FULL_NAME.test(name)) {
    const ids = await control.findIds({ kind: "task", text: name });
    return ids.length === 0 ? [] : control.listTasks({ idPrefixes: ids });
  }
  return listReplicaTasks(control, name);
}

/**
 * All tasks of the replica with this name, including those that have ended. None for other names.
 */
export async function listReplicaTasks(
  control: ControlApi,
  name: string,
): Promise<readonly Task[]> {
  const [, service, replica = ""] = REPLICA.exec(name) ?? [];
  if (service === undefined) return [];
  const serviceIds = await control.findIds({ kind: "service", text: service });
  const tasks = serviceIds.length === 1 ? await control.listTasks({ serviceIds }) : [];
  const own = tasks.filter((task) => task.service.name === service);
  const isGlobal = own.some((task) => replicaNumber(task) === undefined);
  const wanted = isGlobal ? ((await nodeWithHostname(control, replica)) ?? replica) : replica;
  return own.filter((task) => String(replicaNumber(task) ?? task.nodeId) === wanted);
}

/** The id of the only node with this hostname. */
async function nodeWithHostname(
  control: ControlApi,
  hostname: string,
): Promise<string | undefined> {
  const [id, other] = await control.findIds({ kind: "node", text: hostname });
  if (id === undefined || other !== undefined) return undefined;
  // The text may also have been a prefix of an id.
  return hostnameOf((await control.getNode(id)).node) === hostname ? id : undefined;
}

function chooseTask(tasks: readonly Task[], name: string): Task {
  const task = newestRunning(tasks, name);
  if (task !== undefined) return task;
  // Use 404 instead of 409: only after a 404 does `docker inspect` continue and look for a task.
  throw new EngineApiError(404, `No such container: ${name}: the task is not running`);
}

/** Picks the newer task, since a replica can have two during an update. */
function newestRunning(tasks: readonly Task[], name: string): Task | undefined {
  if (tasks.length > 1 && !REPLICA.test(name)) {
    throw new EngineApiError(400, `task ${name} is ambiguous (${tasks.length} matches found)`);
  }
  // A task with a health check is `starting` until it is healthy.
  const [newest] = tasks
    .filter(({ status }) => status.state === "running" || status.state === "starting")
    .sort((a, b) => b.createdAtMs - a.createdAtMs);
  return newest;
}
