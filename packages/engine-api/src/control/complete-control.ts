import { isDeepStrictEqual } from "node:util";
import type { ControlApi, FullControlApi, ObjectSelection } from "@waggle/swarm-manager";
import { hostnameOf, type Labels, type Service, type Task, taskName } from "@waggle/swarm-state";
import { shownDesiredState } from "@waggle/swarm-state/internal";
import { matchesLabels, type Named } from "../filters.ts";
import { type MethodName, METHODS } from "./methods.ts";

const NAMES = Object.keys(METHODS) as MethodName[];

/** Caches which APIs implement all methods, because each request checks several times. */
const complete = new WeakSet<ControlApi>();

/**
 * Adds fallbacks for the optional methods that a custom control API lacks. A custom API may also
 * ignore list filters, so they are applied here.
 */
export function completeControlApi(api: ControlApi): Required<FullControlApi> {
  if (complete.has(api) || NAMES.every((name) => api[name] !== undefined)) {
    complete.add(api);
    return api as Required<FullControlApi>;
  }
  const methods = NAMES.map((name) => {
    const method = METHODS[name];
    return [name, api[name]?.bind(api) ?? ("fallback" in method ? method.fallback : undefined)];
  });
  return {
    ...(Object.fromEntries(methods) as Required<FullControlApi>),
    ...selectingLists(api),
    getService: async (id, options) => ({
      completedTasks: 0,
      ...(await api.getService(id, options)),
    }),
  };
}

function selectingLists(
  api: ControlApi,
): Pick<FullControlApi, "listNodes" | "listServices" | "listTasks"> {
  return {
    listNodes: async (selection = {}) => {
      const { roles, engineLabels } = selection;
      const views = (await api.listNodes(selection)).filter(
        ({ node }) =>
          isAmong(roles, node.spec.role) &&
          hasLabels(node.description?.engine.labels ?? {}, engineLabels),
      );
      return select(views, selection, ({ node }) => ({
        id: node.id,
        name: hostnameOf(node),
        labels: node.spec.labels,
      }));
    },
    listServices: async (selection = {}) => {
      const views = (await api.listServices(selection))
        .filter(({ service }) => isAmong(selection.modes, service.spec.mode.type))
        .map((view) => ({ completedTasks: 0, ...view }));
      return select(views, selection, ({ service: { id, spec } }) => ({ id, ...spec }));
    },
    listTasks: async (selection = {}) => {
      const { serviceIds, nodeIds, desiredStates, upToDate } = selection;
      const services = upToDate === undefined ? [] : await api.listServices();
      const byId = new Map(services.map(({ service }) => [service.id, service]));
      const tasks = (await api.listTasks(selection)).filter(
        (task) =>
          isAmong(serviceIds, task.serviceId) &&
          isAmong(nodeIds, task.nodeId) &&
          isAmong(desiredStates, shownDesiredState(task)) &&
          (upToDate === undefined || upToDate === isUpToDate(task, byId.get(task.serviceId))),
      );
      return select(tasks, selection, (task) => ({
        id: task.id,
        name: taskName(task),
        labels: task.service.labels,
      }));
    },
  };
}

function isUpToDate(task: Task, service: Service | undefined): boolean {
  return (
    task.specVersion === service?.specVersion || isDeepStrictEqual(task.spec, service?.spec.task)
  );
}

/** Applies the filters that all kinds of objects have, and the page. */
function select<T>(
  objects: readonly T[],
  { idPrefixes, namePrefixes, labels, after = "", limit }: ObjectSelection,
  describe: (object: T) => Named & { readonly labels: Labels },
): readonly T[] {
  const startsWithAny = (text: string, prefixes: readonly string[] | undefined): boolean =>
    prefixes?.some((prefix) => text.startsWith(prefix)) ?? true;
  return objects
    .map((object) => ({ object, facts: describe(object) }))
    .filter(
      ({ facts }) =>
        facts.id > after &&
        startsWithAny(facts.id, idPrefixes) &&
        startsWithAny(facts.name, namePrefixes) &&
        hasLabels(facts.labels, labels),
    )
    .sort((a, b) => (a.facts.id < b.facts.id ? -1 : 1))
    .slice(0, limit)
    .map(({ object }) => object);
}

function isAmong(wanted: readonly string[] | undefined, value: string): boolean {
  return wanted?.includes(value) ?? true;
}

function hasLabels(labels: Labels, wanted: readonly string[] = []): boolean {
  return matchesLabels(new Map([["label", wanted]]), "label", labels);
}
