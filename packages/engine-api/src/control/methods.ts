import type {
  FullControlApi,
  FullServiceView,
  NamedObject,
  ObjectSelection,
} from "@waggle/swarm-manager";
import { STACK_LABEL } from "@waggle/swarm-state";
import type { Annotations, Caller, Config, Network, Secret, Task } from "@waggle/swarm-state";
import { matchesLabels } from "../filters.ts";
import { hasStack, isRestricted, requireAccess } from "../access/access.ts";
import {
  publicAnnotations,
  publicFile,
  publicNetwork,
  publicService,
  publicTask,
} from "../access/public-objects.ts";
import { publicDeployment, publicExplanation, publicRun, publicStack } from "../access/public-texts.ts";

interface Reading<Request> {
  readonly caller: Caller;
  readonly request: Request;
  /** Without restrictions. */
  readonly control: FullControlApi;
}

/** Takes out of a result what the caller may not see. */
type Filter<Request, Result> = (
  result: Result,
  reading: Reading<Request>,
) => Result | Promise<Result>;

/**
 * - `write`, `plan`: the manager checks it against the user's rights, and names the user in the log.
 * - `public`: a read whose result has no token, key, secret, variable or error of a task.
 * - `admin`: a read only for administrators.
 */
type Treatment<M extends keyof FullControlApi> =
  | "write"
  | "plan"
  | "public"
  | "admin"
  | Filter<
      Parameters<Required<FullControlApi>[M]>[0],
      Awaited<ReturnType<Required<FullControlApi>[M]>>
    >;

function filtersOf<T>(annotationsOf: (object: T) => Annotations, hide: (object: T) => T) {
  const one = (object: T, { caller }: Pick<Reading<never>, "caller">): T =>
    hasStack(caller, annotationsOf(object).labels[STACK_LABEL]) ? object : hide(object);
  const list = (
    objects: readonly T[],
    reading: Reading<ObjectSelection | undefined>,
  ): readonly T[] => {
    // A filter must not confirm the value of a hidden label.
    const wanted = new Map([["label", reading.request?.labels ?? []]]);
    return objects
      .map((object) => one(object, reading))
      .filter((object) => matchesLabels(wanted, "label", annotationsOf(object).labels));
  };
  return { one, list };
}

const services = filtersOf<FullServiceView>(({ service }) => service.spec, publicService);
const tasks = filtersOf<Task>(({ service }) => service, publicTask);
const networks = filtersOf<Network>(({ spec }) => spec, publicNetwork);
const secrets = filtersOf<Secret>(({ spec }) => spec, publicFile);
const configs = filtersOf<Config>(({ spec }) => spec, publicFile);

/** Has every method, so that a new one does not compile without a decision. */
const TREATMENTS: { readonly [M in keyof FullControlApi]-?: Treatment<M> } = {
  findIds: "public",
  getCluster: (cluster) => ({
    ...cluster,
    spec: { ...cluster.spec, ...publicAnnotations(cluster.spec) },
    joinSecrets: { worker: "", manager: "" },
  }),
  listNodes: "public",
  countNodes: "public",
  getNode: "public",
  listServices: services.list,
  getService: services.one,
  getServiceWarnings: "public",
  listTasks: tasks.list,
  getTask: tasks.one,
  listNetworks: networks.list,
  getNetwork: networks.one,
  getNetworkWarnings: "public",
  listSecrets: secrets.list,
  getSecret: secrets.one,
  listConfigs: configs.list,
  getConfig: configs.one,
  listVolumes: "public",
  getVolume: "public",
  listRoutes: "public",
  listCertificates: "public",
  getIssuers: "public",
  listStacks: (stacks, { caller }) =>
    stacks.map((stack) => (hasStack(caller, stack.name) ? stack : publicStack(stack))),
  getStack: (stack, { caller }) => (hasStack(caller, stack.name) ? stack : publicStack(stack)),
  listDeployments: (all, { caller, request }) =>
    hasStack(caller, request) ? all : all.map(publicDeployment),
  explainStack: (result, { caller, request }) =>
    hasStack(caller, request) ? result : publicExplanation(result),
  explain: async (result, { caller, control }) =>
    result.kind === "node" || hasStack(caller, await stackOf(control, result))
      ? result
      : publicExplanation(result),
  listJobs: (jobs, { caller }) =>
    jobs.map((job) =>
      hasStack(caller, job.stack)
        ? job
        : { ...job, lastRun: job.lastRun && publicRun(job.lastRun) },
    ),
  listRuns: async (runs, { caller, control, request: id }) =>
    hasStack(caller, await stackOf(control, { kind: "service", id })) ? runs : runs.map(publicRun),
  previewChange: "plan",
  planStack: "plan",
  readAs: "admin",
  writeAs: "admin",
  recordAction: "write",
  shareArtifact: "write",
  updateCluster: "write",
  finishClusterUpgrade: "write",
  updateNode: "write",
  removeNode: "write",
  createService: "write",
  updateService: "write",
  removeService: "write",
  rebalanceService: "write",
  createNetwork: "write",
  removeNetwork: "write",
  createAttachment: "write",
  updateAttachment: "write",
  removeAttachment: "write",
  createArtifact: "write",
  updateArtifact: "write",
  keepArtifact: "write",
  createSecret: "write",
  updateSecret: "write",
  removeSecret: "write",
  createConfig: "write",
  updateConfig: "write",
  removeConfig: "write",
  deployStack: "write",
  removeStack: "write",
  setAcmeAuthority: "write",
  unsetAcmeAuthority: "write",
  renewCertificate: "write",
  listUsers: "admin",
  createUser: "write",
  updateUser: "write",
  inviteUser: "write",
  acceptInvitation: "admin",
  removeUser: "write",
  runJob: "write",
  moveVolume: "write",
  releaseVolume: "write",
  removeVolume: "write",
};

async function stackOf(
  control: FullControlApi,
  { kind, id }: Pick<NamedObject, "kind" | "id">,
): Promise<string | undefined> {
  const { labels } =
    kind === "task"
      ? (await control.getTask(id)).service
      : (await control.getService(id)).service.spec;
  return labels[STACK_LABEL];
}

type Method = (request: unknown, options?: unknown) => Promise<unknown>;

/** The control API with the rights of a user. So a route that only uses it cannot show or change too much. */
export function controlFor(control: FullControlApi, caller: Caller): FullControlApi {
  const methods = control as unknown as Readonly<Record<string, Method>>;
  const api: Record<string, Method> = {};
  for (const [method, treatment] of Object.entries(TREATMENTS))
    api[method] = async (request, options) => {
      if (treatment === "write") return control.writeAs({ caller, method, request });
      if (treatment === "plan") return control.readAs({ caller, method, request });
      if (treatment === "admin") requireAccess(caller, "admin", "read this");
      const result = await methods[method]?.(request, options);
      if (typeof treatment === "string" || !isRestricted(caller)) return result;
      return (treatment as Filter<unknown, unknown>)(result, { caller, request, control });
    };
  // The table has exactly the methods of FullControlApi.
  return api as unknown as FullControlApi;
}
