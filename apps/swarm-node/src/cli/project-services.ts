// The services and tasks that the commands of Compose, such as `ps` and `exec`, act on.
import { type Command, InvalidArgumentError } from "commander";
import type { Client, ServiceJson, TaskJson } from "@waggle/client";
import { listStackServices, STACK_LABEL } from "@waggle/client/internal";
import type { CliIo } from "../io/cli-io.ts";
import { shortId } from "../io/output.ts";
import { requireStack } from "./project.ts";

/** How the commands of Compose name a service. */
export const SERVICE_NAME = "service name in the Compose file, or full service name";

/** Lists the services of a stack. @throws Error if it has none. */
export async function requireServices(client: Client, stack: string): Promise<ServiceJson[]> {
  const services = await listStackServices(client, stack);
  if (services.length > 0) return services;
  throw new Error(
    `no service belongs to a stack ${stack}. \`swarm-node stack ls\` lists the stacks.`,
  );
}

/** The services with these full names. Without names, all services of the command's project. */
export async function selectServices(
  client: Client,
  names: readonly string[],
  command: Command,
  io: CliIo,
): Promise<ServiceJson[]> {
  if (names.length === 0) return requireServices(client, await requireStack(command, io));
  return Promise.all(
    [...new Set(names)].map(async (name) => {
      const service = await client.services.inspect(name);
      // Reject a match by a short id prefix: a name such as `db` could be the start of any
      // service's id.
      if (service.Spec.Name === name || name.length >= shortId(service.ID).length) return service;
      throw new Error(`service ${name} not found`);
    }),
  );
}

/** Reads `--index`. */
export function readIndex(text: string): number {
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("The number of a replica is 1 or more.");
}

/**
 * The task states that allow `exec`. A task with a health check is `starting` until it is healthy.
 */
const EXEC_STATES = ["running", "starting"];

/**
 * The tasks in which a command can run, one for each replica, or only that of `index`. Healthy ones
 * come first, by their number. Returns `undefined` for a name that the node has to look up: that of
 * a task, or of a container of its Engine.
 * @throws Error if the service has no such task.
 */
export async function findExecTargets(
  client: Client,
  name: string,
  index: number | undefined,
): Promise<TaskJson[] | undefined> {
  const service = await findService(client, name);
  if (service === undefined && index !== undefined) {
    throw new InvalidArgumentError(`--index needs a service, and ${name} is none.`);
  }
  if (service === undefined) return undefined;
  const rank = ({ Status }: TaskJson): number => EXEC_STATES.indexOf(Status.State);
  const tasks = (await client.tasks.list({ filters: { service: service.ID } }))
    .filter((task) => rank(task) >= 0 && isWanted(task) && (index ?? task.Slot) === task.Slot)
    .sort(
      (a, b) =>
        rank(a) - rank(b) ||
        (a.Slot ?? 0) - (b.Slot ?? 0) ||
        Date.parse(b.CreatedAt) - Date.parse(a.CreatedAt),
    );
  // During an update, a replica can have two tasks.
  const replicas = new Map<unknown, TaskJson>();
  for (const task of tasks) {
    if (!replicas.has(task.Slot ?? task.NodeID)) replicas.set(task.Slot ?? task.NodeID, task);
  }
  if (replicas.size > 0) return [...replicas.values()];
  throw new Error(
    `${name} has no running task${index === undefined ? "" : ` with the number ${index}`}. See \`swarm-node ps --all ${name}\`.`,
  );
}

async function findService(client: Client, name: string): Promise<ServiceJson | undefined> {
  // A name with a dot is a task, not a service. Also skip the lookup on a worker, so that its local
  // containers remain reachable.
  if (name.includes(".") || !(await client.info()).Swarm.ControlAvailable) return undefined;
  const services = await client.services.list({ filters: { name } });
  const service = services.find(({ Spec }) => Spec.Name === name);
  if (service === undefined || STACK_LABEL in service.Spec.Labels) return service;
  const container = await client.request("GET", `/containers/${name}/json`).catch(() => undefined);
  return (container as { Name?: string } | undefined)?.Name === `/${name}` ? undefined : service;
}

/**
 * Whether the managers want the task to run. The task of a lost node is still `running`, but not
 * wanted.
 */
export function isWanted({ DesiredState: state }: TaskJson): boolean {
  return ["ready", "running", "complete"].includes(state);
}
