import { type Alerts, createAlerts } from "./alerts.ts";
import { type Artifacts, createArtifacts } from "./artifacts.ts";
import { type Certificates, createCertificates } from "./certificates.ts";
import { Connection } from "./connection.ts";
import { endpoints } from "./endpoints/table.ts";
import { type Exec, exec, execDetached, type PinConnection } from "./exec.ts";
import { forwardPort, type PortForward } from "./forward/port-forward.ts";
import { createJobs, type Jobs } from "./jobs.ts";
import { createLogs, type Logs } from "./logs.ts";
import {
  createFiles,
  createNetworks,
  createNodes,
  createTasks,
  type Files,
  type Networks,
  type Nodes,
  type Tasks,
} from "./objects.ts";
import { createOffsiteBackups, type OffsiteBackups } from "./offsite.ts";
import { type OneOff, type OneOffOptions, startOneOff } from "./one-off/one-off.ts";
import type { CallOptions, ClientOptions, Method, RequestOptions } from "./options.ts";
import { createRoutes, type Routes } from "./routes.ts";
import { createServices, type Services } from "./services.ts";
import { createStacks, type Stacks } from "./stacks.ts";
import { type EventMessage, type EventOptions, readEvents } from "./streams.ts";
import { createSwarm, type Swarm } from "./swarm.ts";
import type { PlanJson, PlanRequestJson } from "./types/diagnosis.ts";
import type { ExecConfigJson } from "./types/objects.ts";
import type { OneOffConfigJson } from "./types/one-off.ts";
import type { StatusJson } from "./types/status.ts";
import type { InfoJson, VersionJson } from "./types/swarm.ts";
import type { NodeDisksJson } from "./types/disks.ts";
import { createUsers, type Users } from "./users.ts";
import { createVariables, type Variables } from "./variables.ts";
import { createVolumes, type Volumes } from "./volumes.ts";

/** The API of one node. Most calls need a manager. All of them fail with a {@link ClientError}. */
export interface Client {
  readonly swarm: Swarm;
  readonly nodes: Nodes;
  readonly services: Services;
  readonly stacks: Stacks;
  readonly jobs: Jobs;
  readonly tasks: Tasks;
  readonly secrets: Files;
  readonly configs: Files;
  readonly networks: Networks;
  readonly users: Users;
  readonly volumes: Volumes;
  readonly artifacts: Artifacts;
  readonly routes: Routes;
  readonly certificates: Certificates;
  readonly alerts: Alerts;
  readonly variables: Variables;
  readonly logs: Logs;
  readonly offsite: OffsiteBackups;
  info(options?: CallOptions): Promise<InfoJson>;
  version(options?: CallOptions): Promise<VersionJson>;
  /** Streams events. The request starts when the first event is read. */
  events(options?: EventOptions): AsyncIterable<EventMessage>;
  /** Starts a command in a task on any node. `task` is an id, or a replica such as `web.1`. */
  exec(task: string, config: ExecConfigJson, options?: CallOptions): Promise<Exec>;
  /** Starts a command in a task, without its streams. */
  execDetached(task: string, config: ExecConfigJson, options?: CallOptions): Promise<void>;
  /**
   * Runs a command in a new task with the settings of a service, as `docker compose run --rm` does.
   * It runs at most once. Resolves when the streams are connected.
   */
  once(config: OneOffConfigJson, options?: OneOffOptions): Promise<OneOff>;
  /** Returns the disks of all nodes, or of one node, and what uses their space. */
  disks(options?: CallOptions & { readonly node?: string | undefined }): Promise<NodeDisksJson[]>;
  /**
   * Returns the problems and risks of the swarm, or of one stack, and what the loss of each machine
   * would cost. A manager also responds without a quorum.
   */
  status(options?: CallOptions & { readonly stack?: string | undefined }): Promise<StatusJson>;
  /**
   * Reaches a TCP port of a task on any node, also one that is not published. `task` is an id, or a
   * replica such as `db.1`. Fails with the status 404 if the task does not run, or does not listen
   * there. Aborting `signal` closes all connections.
   */
  forwardPort(task: string, port: number, options?: CallOptions): Promise<PortForward>;
  /** Previews a change without applying it. */
  plan(change: PlanRequestJson, options?: CallOptions): Promise<PlanJson>;
  /**
   * Calls any endpoint. Resolves to the JSON of the response, or to `undefined` if it has no body.
   */
  request(method: Method, path: string, options?: RequestOptions): Promise<unknown>;
  /** Calls any endpoint, and returns the bytes of the response as they arrive. */
  stream(method: Method, path: string, options?: RequestOptions): AsyncIterable<Uint8Array>;
  /**
   * Closes the connections. Open requests fail; later calls connect again. Idle connections do not
   * keep a process alive.
   */
  close(): void;
}

/** Creates a client. It connects with its first call. */
export function createClient(clientOptions: ClientOptions): Client {
  const http = new Connection(clientOptions);
  return createClientFromConnection(http, () => http);
}

export function createClientFromConnection(http: Connection, sameNode: PinConnection): Client {
  return {
    swarm: createSwarm(http),
    nodes: createNodes(http),
    services: createServices(http),
    stacks: createStacks(http),
    variables: createVariables(http),
    jobs: createJobs(http),
    logs: createLogs(http),
    tasks: createTasks(http),
    secrets: createFiles(http, "/secrets"),
    configs: createFiles(http, "/configs"),
    networks: createNetworks(http),
    users: createUsers(http),
    volumes: createVolumes(http),
    artifacts: createArtifacts(http),
    routes: createRoutes(http),
    certificates: createCertificates(http),
    alerts: createAlerts(http),
    offsite: createOffsiteBackups(http),
    disks: ({ node, ...options } = {}) =>
      http.call(endpoints.listDisks, { ...options, query: { node } }),
    status: ({ stack, ...options } = {}) =>
      http.call(endpoints.getStatus, { ...options, query: { stack } }),
    info: (options) => http.json("GET", "/info", options),
    version: (options) => http.json("GET", "/version", options),
    events: (options) => readEvents(http, options),
    exec: (task, config, options) => exec({ http, sameNode }, task, config, options),
    execDetached: (task, config, options) => execDetached(http, task, config, options),
    forwardPort: (task, port, options) => forwardPort(http, task, port, options),
    once: (config, options) => startOneOff(http, config, options),
    plan: (body, options) => http.call(endpoints.planChange, { ...options, body }),
    request: (method, path, options) => http.request(method, path, options),
    stream: (method, path, options) => http.stream(method, path, options),
    close: () => http.close(),
  };
}
