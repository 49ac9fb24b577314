import { isDeepStrictEqual } from "node:util";
import type {
  ControlApi,
  FullControlApi,
  ObjectName,
  ObjectSelection,
} from "@waggle/swarm-manager";
import { hostnameOf, shownDesiredState, taskName } from "@waggle/swarm-state";
import type { Labels, Service, Task } from "@waggle/swarm-state";
import { unimplemented } from "../errors.ts";
import { matchesLabels } from "../filters.ts";
import { type Named, objectsCalled } from "../lookups/objects.ts";

type OptionalMethod = {
  [Name in keyof ControlApi]-?: undefined extends ControlApi[Name] ? Name : never;
}[keyof ControlApi];

type Fallbacks = {
  readonly [Name in OptionalMethod]: (
    this: FullControlApi,
    ...args: Parameters<Required<FullControlApi>[Name]>
  ) => ReturnType<Required<FullControlApi>[Name]>;
};

const none = (): Promise<readonly never[]> => Promise.resolve([]);

const lacks = (feature: string) => (): Promise<never> =>
  Promise.reject(unimplemented(`the control API of this swarm does not support ${feature}`));

/** What stands in for each optional method. */
const fallbacks: Fallbacks = {
  async countNodes() {
    const nodes = await this.listNodes();
    const managers = nodes.filter(({ manager }) => manager !== undefined);
    return { nodes: nodes.length, managers: managers.length };
  },
  async findIds({ kind, text }) {
    return objectsCalled(await listNames(this, kind), text).map(({ id }) => id);
  },
  listNetworks: none,
  listSecrets: none,
  listConfigs: none,
  getNetworkWarnings: none,
  getServiceWarnings: none,
  getNetwork: lacks("networks"),
  createNetwork: lacks("networks"),
  removeNetwork: lacks("networks"),
  createAttachment: lacks("attachments"),
  updateAttachment: lacks("attachments"),
  removeAttachment: lacks("attachments"),
  createArtifact: lacks("artifacts"),
  updateArtifact: lacks("artifacts"),
  keepArtifact: lacks("artifacts"),
  getSecret: lacks("secrets"),
  createSecret: lacks("secrets"),
  updateSecret: lacks("secrets"),
  removeSecret: lacks("secrets"),
  getConfig: lacks("configs"),
  createConfig: lacks("configs"),
  updateConfig: lacks("configs"),
  removeConfig: lacks("configs"),
  listStacks: none,
  getStack: lacks("stacks"),
  listDeployments: lacks("stacks"),
  planStack: lacks("stacks"),
  explainStack: lacks("stacks"),
  deployStack: lacks("stacks"),
  removeStack: lacks("stacks"),
  listUsers: none,
  createUser: lacks("users"),
  updateUser: lacks("users"),
  inviteUser: lacks("users"),
  acceptInvitation: lacks("users"),
  removeUser: lacks("users"),
  listRoutes: none,
  listCertificates: none,
  getIssuers: lacks("certificates of routes"),
  setAcmeAuthority: lacks("certificates of routes"),
  unsetAcmeAuthority: lacks("certificates of routes"),
  renewCertificate: lacks("certificates of routes"),
  listJobs: none,
  listRuns: lacks("schedules"),
  runJob: lacks("schedules"),
  listVolumes: none,
  getVolume: lacks("pinned volumes"),
  moveVolume: lacks("pinned volumes"),
  releaseVolume: lacks("pinned volumes"),
  removeVolume: lacks("pinned volumes"),
  readAs: lacks("users"),
  writeAs: lacks("users"),
  recordAction: lacks("users"),
  shareArtifact: lacks("users"),
  explain: lacks("explanations"),
  previewChange: lacks("plans"),
  rebalanceService: lacks("rebalancing"),
  finishClusterUpgrade: lacks("certificates"),
};

const OPTIONAL_METHODS = Object.keys(fallbacks) as OptionalMethod[];

/** Adds the optional methods that a user's control API lacks. Such an API may ignore selections, so they are applied here. */
export function completeControlApi(api: ControlApi): Required<FullControlApi> {
  const offered = OPTIONAL_METHODS.filter((name) => api[name] !== undefined);
  if (offered.length === OPTIONAL_METHODS.length) return api as Required<FullControlApi>;
  return {
    ...fallbacks,
    ...Object.fromEntries(offered.map((name) => [name, api[name]?.bind(api)])),
    ...selectingLists(api),
    getCluster: () => api.getCluster(),
    updateCluster: (request) => api.updateCluster(request),
    getNode: (id, options) => api.getNode(id, options),
    updateNode: (request) => api.updateNode(request),
    removeNode: (request) => api.removeNode(request),
    getService: async (id, options) => ({
      completedTasks: 0,
      ...(await api.getService(id, options)),
    }),
    createService: (request) => api.createService(request),
    updateService: (request) => api.updateService(request),
    removeService: (request) => api.removeService(request),
    getTask: (id) => api.getTask(id),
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

async function listNames(api: FullControlApi, kind: ObjectName["kind"]): Promise<readonly Named[]> {
  if (kind === "node")
    return (await api.listNodes()).map(({ node }) => ({ id: node.id, name: hostnameOf(node) }));
  if (kind === "task")
    return (await api.listTasks()).map((task) => ({ id: task.id, name: taskName(task) }));
  const lists = { network: "listNetworks", secret: "listSecrets", config: "listConfigs" } as const;
  const objects =
    kind === "service"
      ? (await api.listServices()).map(({ service }) => service)
      : await api[lists[kind]]();
  return objects.map(({ id, spec }) => ({ id, name: spec.name }));
}
