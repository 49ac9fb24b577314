import type { Task, View } from "@waggle/swarm-state";
import { shownDesiredState, taskName } from "@waggle/swarm-state/internal";
import { isInCurrentRun } from "../../planner/replicas.ts";
import { isTaskDirty } from "../../planner/dirty-tasks.ts";
import { isInNetwork } from "../../planner/task-networks.ts";
import { requireObject } from "../../require.ts";
import type { CoreReads, TaskSelection } from "../api.ts";
import { TASKS_PER_LIST_SLICE_MAX } from "../limits.ts";
import type { ReadMethods } from "../method.ts";
import { type Pause, readInSlices } from "./read-in-slices.ts";
import {
  smallestCandidateSet,
  type ListRequest,
  readList,
  withAnyKey,
  withIdPrefix,
} from "./read-list.ts";
import { hasLabels, startsWithAny } from "./select-objects.ts";

export const taskReads: ReadMethods<Pick<CoreReads, "listTasks" | "getTask">> = {
  listTasks: (view, selection = {}, { store, clock }) => {
    const { after = "", limit } = selection;
    const candidates = candidatesOf(view, selection);
    const isLong =
      after === "" &&
      limit === undefined &&
      smallestCandidateSet(view, "task", candidates).size > TASKS_PER_LIST_SLICE_MAX;
    if (isLong && clock !== undefined) {
      return readInSlices(store, clock, (frozen, pause) => readLongList(frozen, selection, pause));
    }
    const matches = createMatcher(view, selection);
    return readList(view, "task", { candidates, matches, after, limit });
  },
  getTask: (view, id) => requireObject(view, "task", id),
};

async function readLongList(view: View, selection: TaskSelection, pause: Pause): Promise<Task[]> {
  const matches = createMatcher(view, selection);
  const found: Task[] = [];
  let count = 0;
  for (const list of smallestCandidateSet(view, "task", candidatesOf(view, selection)).lists("")) {
    for (const task of list) {
      if (matches(task)) found.push(task);
      if (pause !== undefined && ++count % TASKS_PER_LIST_SLICE_MAX === 0) await pause();
    }
  }
  return found;
}

function candidatesOf(view: View, selection: TaskSelection): ListRequest<Task>["candidates"] {
  const { idPrefixes, namePrefixes, serviceIds, nodeIds, networkId, desiredStates } = selection;
  const ofServices = (ids: Iterable<string> | undefined) =>
    withAnyKey(view, "task", "service", ids);
  // The name of a task begins with that of its service, which has no dot.
  const named = namePrefixes?.flatMap((prefix) => [
    ...view.servicesOfTasks({ namePrefix: prefix.replace(/\..*/s, "") }),
  ]);
  return [
    withIdPrefix(view, "task", idPrefixes),
    ofServices(serviceIds),
    ofServices(named),
    ...(selection.labels ?? []).map((label) => ofServices(view.servicesOfTasks({ label }))),
    withAnyKey(view, "task", "node", nodeIds),
    withAnyKey(view, "task", "network", networkId === undefined ? undefined : [networkId]),
    withAnyKey(view, "task", "desired", desiredStates),
  ];
}

function createMatcher(view: View, selection: TaskSelection): (task: Task) => boolean {
  const { namePrefixes, networkId, desiredStates, upToDate, labels = [] } = selection;
  const hasId = startsWithAny(selection.idPrefixes);
  const hasName = startsWithAny(namePrefixes);
  const serviceIds = selection.serviceIds && new Set(selection.serviceIds);
  const nodeIds = selection.nodeIds && new Set(selection.nodeIds);
  return (task) =>
    hasId(task.id) &&
    serviceIds?.has(task.serviceId) !== false &&
    nodeIds?.has(task.nodeId) !== false &&
    desiredStates?.includes(shownDesiredState(task)) !== false &&
    (namePrefixes === undefined || hasName(taskName(task))) &&
    (labels.length === 0 || hasLabels(task.service.labels, labels)) &&
    (networkId === undefined || isInNetwork(task, networkId)) &&
    (upToDate === undefined || isUpToDate(view, task) === upToDate);
}

function isUpToDate(view: View, task: Task): boolean {
  const service = view.get("service", task.serviceId);
  if (service === undefined || !isInCurrentRun(service, task)) return false;
  return !isTaskDirty(service, task, view.get("node", task.nodeId));
}
