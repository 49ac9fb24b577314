import type { ControlApi, ServiceView, NamedObject, ObjectSelection } from "@waggle/swarm-manager";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import type { Annotations, Caller, Config, Network, Secret, Task } from "@waggle/swarm-state";
import { canAccessStack } from "../access/access.ts";
import {
  redactAnnotations,
  redactFile,
  redactNetwork,
  redactService,
  redactTask,
} from "../access/redact-objects.ts";
import {
  redactDeployment,
  redactExplanation,
  redactNodeExplanation,
  redactRun,
  redactStack,
} from "../access/redact-messages.ts";
import { matchesLabels } from "../filters.ts";

type MethodName = keyof ControlApi;

interface ReadContext<Request> {
  readonly caller: Caller;
  readonly request: Request;
  /** The unrestricted control API. */
  readonly control: ControlApi;
}

/** Removes from a result what the caller may not see. */
export type ResultFilter<Request, Result> = (
  result: Result,
  context: ReadContext<Request>,
) => Result | Promise<Result>;

/**
 * A method's access rule. A function is a read with a filter.
 *
 * - `write`: the manager checks it against the user's rights, and names the user in the
 *   log.
 * - `public`: a read whose result has no token, key, secret, variable or error of a task.
 * - `checked`: a read, such as a plan, that checks the user's rights itself.
 * - `admin`: a read only for administrators.
 */
type AccessRule<M extends MethodName> =
  | "write"
  | "checked"
  | "public"
  | "admin"
  | ResultFilter<Parameters<ControlApi[M]>[0], Awaited<ReturnType<ControlApi[M]>>>;

function filtersOf<T>(annotationsOf: (object: T) => Annotations, hide: (object: T) => T) {
  const one = (object: T, { caller }: Pick<ReadContext<never>, "caller">): T =>
    canAccessStack(caller, annotationsOf(object).labels[STACK_LABEL]) ? object : hide(object);
  const list = (
    objects: readonly T[],
    context: ReadContext<ObjectSelection | undefined>,
  ): readonly T[] => {
    // A filter must not confirm the value of a hidden label.
    const wanted = new Map([["label", context.request?.labels ?? []]]);
    return objects
      .map((object) => one(object, context))
      .filter((object) => matchesLabels(wanted, "label", annotationsOf(object).labels));
  };
  return { one, list };
}

const services = filtersOf<ServiceView>(({ service }) => service.spec, redactService);
const tasks = filtersOf<Task>(({ service }) => service, redactTask);
const networks = filtersOf<Network>(({ spec }) => spec, redactNetwork);
const secrets = filtersOf<Secret>(({ spec }) => spec, redactFile);
const configs = filtersOf<Config>(({ spec }) => spec, redactFile);

/**
 * The table has every method of the control API. So a new method does not compile until it has a
 * rule for roles.
 */
export const METHODS: { readonly [M in MethodName]: AccessRule<M> } = {
  // The swarm and its nodes
  findIds: "public",
  getCluster: (cluster) => ({
    ...cluster,
    spec: { ...cluster.spec, ...redactAnnotations(cluster.spec) },
    joinSecrets: { worker: "", manager: "" },
  }),
  updateCluster: "write",
  recordBackup: "write",
  finishClusterUpgrade: "write",
  listNodes: "public",
  countNodes: "public",
  getNode: "public",
  updateNode: "write",
  removeNode: "write",

  // Services and tasks
  listServices: services.list,
  getService: services.one,
  getServiceWarnings: "public",
  createService: "write",
  updateService: "write",
  removeService: "write",
  rebalanceService: "write",
  listTasks: tasks.list,
  getTask: tasks.one,
  explain: async (result, { caller, control }) => {
    if (result.kind === "node") return redactNodeExplanation(result);
    return canAccessStack(caller, await findStackName(control, result))
      ? result
      : redactExplanation(result);
  },
  previewChange: "checked",

  // Networks
  listNetworks: networks.list,
  getNetwork: networks.one,
  getNetworkWarnings: "public",
  createNetwork: "write",
  removeNetwork: "write",
  growIngress: "write",
  createAttachment: "write",
  updateAttachment: "write",
  removeAttachment: "write",

  // Secrets and configs
  listSecrets: secrets.list,
  getSecret: secrets.one,
  createSecret: "write",
  updateSecret: "write",
  removeSecret: "write",
  listConfigs: configs.list,
  getConfig: configs.one,
  createConfig: "write",
  updateConfig: "write",
  removeConfig: "write",

  // Stacks
  listStacks: (stacks, { caller }) =>
    stacks.map((stack) => (canAccessStack(caller, stack.name) ? stack : redactStack(stack))),
  getStack: (stack, { caller }) =>
    canAccessStack(caller, stack.name) ? stack : redactStack(stack),
  listDeployments: (all, { caller, request }) =>
    canAccessStack(caller, request) ? all : all.map(redactDeployment),
  explainStack: (result, { caller, request }) =>
    canAccessStack(caller, request) ? result : redactExplanation(result),
  planStack: "checked",
  deployStack: "write",
  removeStack: "write",

  // Variables
  listVariables: "checked",
  maskTaskOutput: "checked",
  listStacksWithVariables: "admin",
  updateVariables: "write",

  // Routes
  listRoutes: "public",

  // HTTPS
  listCertificates: "public",
  getIssuers: "public",
  setAcmeAuthority: "write",
  unsetAcmeAuthority: "write",
  renewCertificate: "write",

  // Schedules
  listJobs: (jobs, { caller }) =>
    jobs.map((job) =>
      canAccessStack(caller, job.stack)
        ? job
        : { ...job, lastRun: job.lastRun && redactRun(job.lastRun) },
    ),
  listRuns: async (runs, { caller, control, request: id }) =>
    canAccessStack(caller, await findStackName(control, { kind: "service", id }))
      ? runs
      : runs.map(redactRun),
  runJob: "write",

  // One-off commands
  createOneOff: "write",
  renewOneOff: "write",
  removeOneOff: "write",

  // Volumes
  listVolumes: "public",
  getVolume: "public",
  moveVolume: "write",
  releaseVolume: "write",
  failoverVolume: "write",
  getVolumeHistory: "public",
  restoreVolume: "write",
  removeVolume: "write",

  // Users
  listUsers: "admin",
  createUser: "write",
  updateUser: "write",
  inviteUser: "write",
  acceptInvitation: "admin",
  removeUser: "write",
  readAs: "admin",
  writeAs: "admin",
  recordAction: "write",

  // Off-site backups
  getOffsite: (view) =>
    view && {
      ...view,
      backups: view.backups.map(({ name, atMs, bytes, isPartial }) => ({
        name,
        atMs,
        bytes,
        isPartial,
      })),
      details: undefined,
    },
  setOffsite: "write",
  updateOffsite: "write",
  runOffsite: "write",
  confirmOffsite: "write",
  removeOffsite: "write",

  // Status and alerts
  getStatus: "checked",
  getAlerts: "admin",
  setAlerts: "write",
  removeAlerts: "write",
  testAlerts: "write",

  // Artifacts
  createArtifact: "write",
  updateArtifact: "write",
  keepArtifact: "write",
  shareArtifact: "write",
};

async function findStackName(
  control: ControlApi,
  { kind, id }: Pick<NamedObject, "kind" | "id">,
): Promise<string | undefined> {
  const { labels } =
    kind === "task"
      ? (await control.getTask(id)).service
      : (await control.getService(id)).service.spec;
  return labels[STACK_LABEL];
}
