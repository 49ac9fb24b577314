import type { TaskJson } from "@waggle/client";
import type { ControlApi, TaskSelection } from "@waggle/swarm-manager";
import { type Task, TASK_STATES } from "@waggle/swarm-state";
import { requireControl } from "../control/control.ts";
import {
  type Filters,
  filterWords,
  matchesAny,
  objectSelection,
  parseFilters,
} from "../filters.ts";
import { type Exchange, json, listOf, type Reply } from "../http/exchange.ts";
import { booleanParameterValue, pageParameters } from "../http/query.ts";
import { findId, findAttachedNetworks, findTask } from "../lookups/objects.ts";
import { writeTask } from "../objects/task.ts";
import type { Router } from "../server/router.ts";

const filterKeys = [
  "id",
  "name",
  "service",
  "node",
  "desired-state",
  "label",
  "_up-to-date",
  "runtime",
] as const;

/** Docker has one state more. */
const stateNames = [...TASK_STATES, "allocated"];

/** Tasks of services, including ended ones. */
export function addTaskHandlers(router: Router): void {
  router.on("GET", "/tasks", "read", list);
  router.on("GET", "/tasks/:id", "read", async (exchange) =>
    json(await describeTask(exchange.ports, await findTask(exchange))),
  );
}

/** Writes a task with the networks in which it has addresses. */
export async function describeTask(ports: Exchange["ports"], task: Task): Promise<TaskJson> {
  const control = requireControl(ports);
  return writeTask(task, await findAttachedNetworks(control, [task], (one) => one.addresses));
}

async function list({ ports, query }: Exchange): Promise<Reply> {
  const control = requireControl(ports);
  const filters = parseFilters(query, filterKeys);
  const selection = { ...pageParameters(query), ...(await resolveTaskSelection(control, filters)) };
  const mayMatch = matchesAny(filters, "runtime", (runtime) => runtime === "container");
  const found = mayMatch ? await control.listTasks(selection) : [];
  const byId = await findAttachedNetworks(control, found, (task) => task.addresses);
  return listOf(found, (task) => writeTask(task, byId));
}

/**
 * Converts filters to a task selection, and resolves service and node names. The docker command
 * sends `_up-to-date` while it waits for an update.
 */
async function resolveTaskSelection(control: ControlApi, filters: Filters): Promise<TaskSelection> {
  const findAll = (kind: "node" | "service", names: readonly string[]) =>
    Promise.all(names.map((name) => findId(control, kind, name)));
  const names = filters.get("service") ?? [];
  const nodes = filters.get("node") ?? [];
  const upToDate = filters.get("_up-to-date") ?? [];
  return {
    ...objectSelection(filters),
    desiredStates: filterWords(filters, "desired-state", stateNames),
    ...(names.length === 0 ? {} : { serviceIds: await findAll("service", names) }),
    ...(nodes.length === 0 ? {} : { nodeIds: await findAll("node", nodes) }),
    ...(upToDate.length === 0 ? {} : { upToDate: upToDate.some(booleanParameterValue) }),
  };
}
