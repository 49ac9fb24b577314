import { type Connection, pathOf } from "./connection.ts";
import { endpoints } from "./endpoints/table.ts";
import { ClientError } from "./errors.ts";
import { type Collection, commonCalls } from "./objects.ts";
import type { CallOptions, ListOptions, RequestOptions } from "./options.ts";
import { type LogLine, type LogOptions, readLogs } from "./streams.ts";
import type { ExplanationJson, RebalanceJson } from "./types/diagnosis.ts";
import type { ServiceJson, TaskJson } from "./types/objects.ts";
import type { ServiceModeJson, ServiceSpecJson } from "./types/service-spec.ts";
import { type Change, update } from "./update.ts";
import { waitForService, type WaitOptions } from "./wait.ts";

/** The result of creating or changing a service. */
export interface ServiceResult {
  readonly ID: string;
  readonly Warnings: readonly string[];
}

/** The options of calls that write a spec. */
export interface SpecOptions extends CallOptions {
  /** Docker's header `X-Registry-Auth`: credentials with which the nodes pull the image. */
  readonly registryAuth?: string | undefined;
}

/**
 * The services of the swarm. A change resolves when it is stored; `wait` resolves when the tasks
 * follow it.
 */
export interface Services extends Collection<ServiceJson> {
  /** With `status`, each service has `ServiceStatus`. */
  list(options?: ListOptions & { readonly status?: boolean | undefined }): Promise<ServiceJson[]>;
  create(spec: ServiceSpecJson, options?: SpecOptions): Promise<ServiceResult>;
  update(
    name: string,
    change: Change<ServiceJson, ServiceSpecJson>,
    options?: SpecOptions,
  ): Promise<ServiceResult>;
  /** Sets the number of replicas, or the completions of a replicated job. */
  scale(name: string, replicas: number, options?: CallOptions): Promise<ServiceResult>;
  /** Undoes the last change. */
  rollback(name: string, options?: CallOptions): Promise<ServiceResult>;
  remove(name: string, options?: CallOptions): Promise<void>;
  /**
   * Waits until all tasks run and no update is in progress, or until the tasks have completed.
   * Resolves to those tasks.
   * @throws ClientError `stuck`, `paused`, `rolled-back` or `timeout`, with the reason.
   */
  wait(name: string, options?: WaitOptions): Promise<TaskJson[]>;
  logs(name: string, options?: LogOptions): AsyncIterable<LogLine>;
  /** Explains why tasks of the service do not run or have moved. */
  explain(name: string, options?: CallOptions): Promise<ExplanationJson>;
  /** Moves tasks so that services are spread evenly. Without names: all services. */
  rebalance(
    names?: readonly string[],
    options?: CallOptions & { readonly dryRun?: boolean | undefined },
  ): Promise<RebalanceJson>;
}

interface ServiceWriteResponse {
  readonly Warnings: readonly string[] | null;
}

export function createServices(http: Connection): Services {
  const common = commonCalls<ServiceJson>(http, "/services");
  const change = async (
    name: string,
    how: Change<ServiceJson, ServiceSpecJson>,
    options?: RequestOptions,
  ): Promise<ServiceResult> => {
    const { id, answer } = await update(
      http,
      (known = name) => pathOf("/services", known),
      how,
      options,
    );
    return { ID: id, Warnings: (answer as ServiceWriteResponse).Warnings ?? [] };
  };
  return {
    ...common,
    explain: (id, options) => http.call(endpoints.explainService, { ...options, params: { id } }),
    list: (options) => common.list({ ...options, query: { status: options?.status } }),
    create: async (body, options) => {
      const created = await http.json<ServiceWriteResponse & { ID: string }>(
        "POST",
        "/services/create",
        {
          ...withAuth(options),
          body,
        },
      );
      return { ID: created.ID, Warnings: created.Warnings ?? [] };
    },
    update: (name, how, options) => change(name, how, withAuth(options)),
    scale: (name, replicas, options) =>
      change(name, (spec) => ({ ...spec, Mode: scaled(spec, replicas) }), options),
    rollback: (name, options) =>
      change(name, sameSpec(), { ...options, query: { rollback: "previous" } }),
    wait: (name, options) => waitForService(http, name, options),
    logs: (name, options) => readLogs(http, `${pathOf("/services", name)}/logs`, options),
    rebalance: (names, options) =>
      http.call(endpoints.rebalanceServices, {
        ...options,
        body: { Services: names, DryRun: options?.dryRun },
      }),
  };
}

function withAuth({ registryAuth, ...options }: SpecOptions = {}): RequestOptions {
  return registryAuth === undefined
    ? options
    : { ...options, headers: { "x-registry-auth": registryAuth } };
}

function scaled(
  { Name: name, Mode: mode }: ServiceJson["Spec"],
  replicas: number,
): ServiceModeJson {
  if (mode.Replicated) return { Replicated: { Replicas: replicas } };
  if (mode.ReplicatedJob) {
    return { ReplicatedJob: { ...mode.ReplicatedJob, TotalCompletions: replicas } };
  }
  throw new ClientError("refused", `${name} has one task on each node, so it cannot be scaled`);
}

/**
 * Returns a change that fails if the spec differs between attempts, so that a retried rollback
 * cannot undo someone else's update.
 */
function sameSpec(): Change<ServiceJson> {
  let first: string | undefined;
  return (spec) => {
    first ??= JSON.stringify(spec);
    if (JSON.stringify(spec) === first) return spec;
    throw new ClientError(
      "conflict",
      `${spec.Name} was changed at the same time, so it was not rolled back`,
    );
  };
}
