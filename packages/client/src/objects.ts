import { type Connection, encodeFilters, pathOf } from "./connection.ts";
import { formatPath } from "./endpoints/endpoint.ts";
import { endpoints } from "./endpoints/table.ts";
import { ClientError } from "./errors.ts";
import type { CallOptions, ListOptions, RequestOptions } from "./options.ts";
import { type LogLine, type LogOptions, readLogs, type TaskLogOptions } from "./streams.ts";
import type { CheckJson, ExplanationJson } from "./types/diagnosis.ts";
import type {
  FileJson,
  FileSpecJson,
  LocalTaskJson,
  NetworkJson,
  NetworkSpecJson,
  NodeJson,
  TaskJson,
} from "./types/objects.ts";
import type { UsageJson } from "./types/usage.ts";
import { type Change, update } from "./update.ts";

/** Objects of one kind. `name` is a name, an id, or a unique id prefix. */
export interface Collection<T> {
  list(options?: ListOptions): Promise<T[]>;
  inspect(name: string, options?: CallOptions): Promise<T>;
}

/** The nodes of the swarm. The name of a node is its hostname. */
export interface Nodes extends Collection<NodeJson> {
  /** Changes role, availability or labels. */
  update(name: string, change: Change<NodeJson>, options?: CallOptions): Promise<void>;
  /** Removes a node. Without `force`, the node must be down, and have no pinned volumes. */
  remove(
    name: string,
    options?: CallOptions & { readonly force?: boolean | undefined },
  ): Promise<void>;
  /** Explains why the node is down, or gets no tasks. */
  explain(name: string, options?: CallOptions): Promise<ExplanationJson>;
  /** Probes the network between two nodes. */
  checkPath(from: string, to: string, options?: CallOptions): Promise<CheckJson[]>;
}

/** The tasks of all services, including ended ones. */
export interface Tasks extends Collection<TaskJson> {
  logs(name: string, options?: TaskLogOptions): AsyncIterable<LogLine>;
  /** Explains why the task is in its state. `name` may also be a replica, such as `web.1`. */
  explain(name: string, options?: CallOptions): Promise<ExplanationJson>;
  /** Measures the CPU and memory of running tasks, and adds them up by service. */
  usage(options?: UsageOptions): Promise<UsageJson>;
  /** The node's own tasks, or those of one service or task id. Needs no manager. */
  listLocal(
    options?: CallOptions & { readonly name?: string | undefined },
  ): Promise<LocalTaskJson[]>;
  /** The output of the tasks that `listLocal` returns for this name. */
  localLogs(name: string, options?: LogOptions): AsyncIterable<LogLine>;
}

/** Which tasks to measure. Default: all. */
export interface UsageOptions extends CallOptions {
  readonly service?: string | undefined;
  readonly stack?: string | undefined;
  readonly node?: string | undefined;
  /** Adds the last ten minutes. */
  readonly history?: boolean | undefined;
}

/** Secrets or configs. */
export interface Files extends Collection<FileJson> {
  create(spec: FileSpecJson, options?: CallOptions): Promise<{ readonly ID: string }>;
  /** Only the labels can change. */
  update(name: string, change: Change<FileJson>, options?: CallOptions): Promise<void>;
  remove(name: string, options?: CallOptions): Promise<void>;
}

/** The networks of the swarm, and of the node's Docker Engine. */
export interface Networks extends Collection<NetworkJson> {
  /** With `verbose`, a swarm network has `Services`. */
  inspect(
    name: string,
    options?: CallOptions & { readonly verbose?: boolean | undefined },
  ): Promise<NetworkJson>;
  /** The default driver is `overlay`. */
  create(
    spec: NetworkSpecJson,
    options?: CallOptions,
  ): Promise<{ readonly Id: string; readonly Warning: string }>;
  remove(name: string, options?: CallOptions): Promise<void>;
  /**
   * Replaces the ingress network with a larger one. Routes, published ports and tasks keep working.
   * The default `subnet` is a free one of the address pool.
   */
  growIngress(
    options?: CallOptions & { readonly subnet?: string | undefined },
  ): Promise<{ readonly Id: string; readonly Subnet: string; readonly Warnings: string[] }>;
}

/** The calls that have the same form for all kinds. */
export interface CommonCalls<T> extends Collection<T> {
  readonly list: (options?: ListOptions & RequestOptions) => Promise<T[]>;
  readonly inspect: (name: string, options?: RequestOptions) => Promise<T>;
  readonly remove: (name: string, options?: RequestOptions) => Promise<void>;
}

export function commonCalls<T>(http: Connection, path: string): CommonCalls<T> {
  return {
    list: (options) => {
      const query = { ...options?.query, filters: encodeFilters(options?.filters) };
      return http.json("GET", path, { ...options, query });
    },
    inspect: (name, options) => http.json("GET", pathOf(path, name), options),
    remove: (name, options) => http.send("DELETE", pathOf(path, name), options),
  };
}

export function createNodes(http: Connection): Nodes {
  const common = commonCalls<NodeJson>(http, "/nodes");
  return {
    ...common,
    explain: (id, options) => http.call(endpoints.explainNode, { ...options, params: { id } }),
    update: async (name, change, options) => {
      await update(http, (id = name) => pathOf("/nodes", id), change, options);
    },
    remove: (name, options) =>
      common.remove(name, { ...options, query: { force: options?.force } }),
    checkPath: (from, to, options) =>
      http.call(endpoints.checkPath, { ...options, params: { id: from }, query: { to } }),
  };
}

export function createTasks(http: Connection): Tasks {
  const { list, inspect } = commonCalls<TaskJson>(http, "/tasks");
  return {
    list,
    inspect,
    explain: (id, options) => http.call(endpoints.explainTask, { ...options, params: { id } }),
    logs: (name, options) => readLogs(http, `${pathOf("/tasks", name)}/logs`, options),
    listLocal: ({ name, ...options } = {}) =>
      http.call(endpoints.listLocalTasks, { ...options, query: { name } }),
    localLogs: (name, options) =>
      readLogs(http, formatPath(endpoints.getLocalTaskLogs, { id: name }), options),
    usage: ({ signal, timeoutMs, ...query } = {}) =>
      http.call(endpoints.getUsage, { signal, timeoutMs, query }),
  };
}

export function createFiles(http: Connection, path: "/secrets" | "/configs"): Files {
  const { list, inspect, remove } = commonCalls<FileJson>(http, path);
  return {
    list,
    inspect,
    remove,
    create: (body, options) => http.json("POST", `${path}/create`, { ...options, body }),
    update: async (name, change, options) => {
      await update(http, (id = name) => pathOf(path, id), change, options);
    },
  };
}

export function createNetworks(http: Connection): Networks {
  const { list, inspect, remove } = commonCalls<NetworkJson>(http, "/networks");
  return {
    list,
    // An empty name would request the list instead.
    inspect: (name, options) =>
      name === ""
        ? Promise.reject(new ClientError("refused", "the name of a network cannot be empty"))
        : inspect(name, { ...options, query: { verbose: options?.verbose } }),
    remove,
    growIngress: ({ subnet, ...options } = {}) =>
      http.call(endpoints.growIngress, { ...options, query: { subnet } }),
    create: (spec, options) =>
      http.json("POST", "/networks/create", {
        ...options,
        body: { ...spec, Driver: spec.Driver ?? "overlay" },
      }),
  };
}
