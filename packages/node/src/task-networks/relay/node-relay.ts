import type { Changes, Listener, Relay, RelayChange } from "@waggle/relay";
import { ExecutorError } from "@waggle/swarm-agent";
import type { Agent, LocalPort, StepOptions, TaskRelay } from "@waggle/swarm-agent";
import {
  hasEnded,
  type NodeDescription,
  type RoutePorts,
  type Task,
  type TaskStatus,
} from "@waggle/swarm-state";
import { routeChecksOf, routePagesOf, sleep, STACK_LABEL } from "@waggle/swarm-state/internal";
import { LOOPBACK } from "../../base/addresses.ts";
import type { Clock } from "../../base/clock.ts";
import type { Conditions } from "../../base/conditions.ts";
import { messageOf } from "../../base/errors.ts";
import { FAILING_ROUTES_MAX, STACK_WAIT_MS_MAX, TRAFFIC_DRAIN_MS } from "../limits.ts";
import type { Logger } from "../../base/logger.ts";
import type { HostNetworkPort } from "../../base/platform.ts";
import { type IndexedUpdate, removedMemberIds } from "../member-index.ts";
import { untilRequestsEnd } from "./drain.ts";
import { type Destination, keyOf, type LocalPorts, type PortReservation } from "./local-ports.ts";
import { PortConditions, RELAY_IS_FULL } from "./port-conditions.ts";
import { RelayState, type RelayStateOptions } from "./relay-state.ts";
import { checkFirstPage, type NotReadyReason, runRouteCheck } from "./route-check.ts";
import { routeListenerId, routeOfId } from "./sites.ts";
import type { LocalTask } from "./targets.ts";
import { type ServiceLocator, numbersOf, portVariables, serviceVariables } from "./variables.ts";

/**
 * A process of a stack starts when no new service has appeared in the networks of its node for this
 * time.
 */
const STACK_QUIET_MS = 1_000;

const NO_UPDATE: IndexedUpdate = { complete: false, changed: [], removed: [], memberChanges: [] };

export interface NodeRelayOptions extends Pick<
  RelayStateOptions,
  "nodeId" | "hasOverlay" | "members" | "host" | "routePorts"
> {
  readonly relay: Pick<
    Relay,
    "apply" | "replaceAll" | "problems" | "isFull" | "failingRoutes" | "portOf" | "subscribe"
  >;
  readonly conditions: Pick<Conditions, "set">;
  readonly ports: LocalPorts;
  /** Whether other nodes run on this machine, so that only one of them can open each port. */
  readonly sharesPorts?: boolean;
  readonly probeTask?: HostNetworkPort["probeTask"];
  readonly askTask?: HostNetworkPort["askTask"];
  readonly tcpSockets?: HostNetworkPort["tcpSockets"];
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Carries through the relay all traffic that the overlay networks of this node cannot carry. */
export class NodeRelay implements TaskRelay {
  readonly #options: NodeRelayOptions;
  readonly #conditions: PortConditions;
  readonly #localTasks = new Map<string, LocalTask & { readonly firstPid: number }>();
  readonly #lost = new Set<string>();
  /**
   * `undefined` before the first update. Until then, the relay keeps the state of the previous
   * process.
   */
  #state: RelayState | undefined;
  #serviceAddedAtMs = -Infinity;
  #servesIpv6 = false;
  #isLeaving = false;
  /** What the relay was told last. */
  #isDraining = false;

  constructor(options: NodeRelayOptions) {
    this.#options = options;
    this.#conditions = new PortConditions(options.relay, options.sharesPorts);
    options.relay.subscribe(() => this.#report());
  }

  /**
   * Applies an update from the managers. Returns the changes of the published ports that need the
   * relay. The relay gets those immediately only if the update is complete, because the kernel may
   * still serve them.
   */
  update(update: IndexedUpdate): Required<Changes<Listener>> {
    const { members, ports, relay } = this.#options;
    const known = this.#state?.index.services;
    if (update.changed.some(({ kind, id }) => kind === "endpoint" && known?.has(id) !== true)) {
      this.#serviceAddedAtMs = this.#options.clock.awake();
    }
    const state = (update.complete ? undefined : this.#state) ?? this.#newState();
    this.#state = state;
    state.update(update);
    if (update.complete) for (const nodeId of this.#lost) state.setLost(nodeId, true);
    // A task is a member until it has ended.
    const ids = update.complete ? ports.taskIds : removedMemberIds(update);
    const released = ids.filter((id) => !members.has(id) && ports.release(id));
    if (update.complete || released.length > 0) state.setLinks(ports.links);
    const {
      published,
      sites: { acmeThumbprint, proxies, ...ofSites },
      ...ofTasks
    } = state.take();
    const change = { ...ofTasks, ...ofSites };
    const wasDraining = this.#isDraining;
    const isDraining = (this.#isDraining =
      this.#isLeaving || members.get(this.#options.nodeId)?.isDrained === true);
    if (update.complete) {
      const listeners = [...change.listeners.put, ...published.put];
      const all = {
        listeners,
        targets: change.targets.put,
        peers: change.peers.put,
        routes: change.routes.put,
        certificates: change.certificates.put,
        acmeThumbprint,
        proxies,
        isDraining,
      };
      this.#conditions.clear();
      void this.#follow(relay.replaceAll(all), { listeners: { put: listeners } });
    } else if (
      acmeThumbprint !== undefined ||
      proxies !== undefined ||
      isDraining !== wasDraining ||
      Object.values(change).some(({ put, remove }) => put.length + remove.length > 0)
    ) {
      void this.apply({ ...change, acmeThumbprint, proxies, isDraining });
    }
    return published;
  }

  /**
   * The ports for routes. Where the setting is 0, the one that the relay has chosen, while it is
   * open.
   */
  get routePorts(): RoutePorts {
    const { relay, routePorts } = this.#options;
    const portOf = (serves: keyof RoutePorts): number =>
      routePorts[serves] || (relay.portOf(routeListenerId(serves, routePorts)) ?? 0);
    return { http: portOf("http"), https: portOf("https") };
  }

  get failingRoutes(): NodeDescription["failingRoutes"] {
    const routes = this.#options.relay.failingRoutes?.slice(0, FAILING_ROUTES_MAX) ?? [];
    if (routes.length === 0) return undefined;
    return routes.map(({ id, status }) => ({ ...routeOfId(id), status }));
  }

  /**
   * From now on, also serves IPv6 clients of the ports that the kernel serves only for IPv4.
   * Returns the changed published ports, like `update`.
   */
  serveIpv6(): Required<Changes<Listener>> | undefined {
    this.#servesIpv6 = true;
    this.#state?.serveIpv6();
    return this.#state && this.update(NO_UPDATE);
  }

  /** While the node is leaving, the health check for load balancers fails. */
  setLeaving(isLeaving: boolean): void {
    this.#isLeaving = isLeaving;
    if (this.#state !== undefined) this.update(NO_UPDATE);
  }

  /** Call it when gossip detects that a node failed or returned. */
  nodeChanged(nodeId: string, isGone: boolean): void {
    const state = this.#state;
    if (state === undefined || isGone === this.#lost.has(nodeId)) return;
    if (isGone) this.#lost.add(nodeId);
    else this.#lost.delete(nodeId);
    state.setLost(nodeId, isGone);
    const { targets, peers } = state.take();
    void this.apply({ targets, peers });
  }

  /** Keeps track of this node's tasks, whose ports must get no traffic after their end. */
  follow(agent: Pick<Agent, "subscribe" | "taskStatuses">): void {
    for (const { taskId, status } of agent.taskStatuses()) this.#taskChanged(taskId, status);
    agent.subscribe((event) => {
      if (event.type === "task:status") this.#taskChanged(event.taskId, event.status);
      else if (event.type === "task:removed") this.#localTasks.delete(event.taskId);
    });
  }

  #taskChanged(taskId: string, status: TaskStatus): void {
    const { container } = status;
    const pid = container?.containerId === taskId && container.pid > 0 ? container.pid : undefined;
    this.#localTasks.set(taskId, {
      hasEnded: hasEnded({ status }),
      pid,
      firstPid: container?.pid ?? 0,
    });
    if (this.#state === undefined) return;
    this.#state.taskChanged(taskId);
    const { targets } = this.#state.take();
    if (targets.put.length + targets.remove.length > 0) void this.apply({ targets });
  }

  async localPorts(task: Task): Promise<readonly LocalPort[]> {
    const { ports } = await this.#reserve(task, []);
    return ports.flatMap(({ targetPort, localPort }) =>
      (task.targetPorts ?? [])
        .filter(({ port }) => port === targetPort)
        .map(({ protocol }) => ({ protocol, targetPort, localPort })),
    );
  }

  async variables(task: Task, { signal }: StepOptions): Promise<readonly string[]> {
    const networkIds = (task.spec.networks ?? []).map(({ networkId }) => networkId);
    if (networkIds.length > 0 && STACK_LABEL in task.service.labels) await this.#untilQuiet(signal);
    const services = this.#stateWith(task).index.servicesByName(networkIds);
    // Without networks, no name is that of a service.
    const variablesWith = (locate: ServiceLocator): string[] =>
      networkIds.length === 0 ? [] : serviceVariables(task, services, locate);
    // The first pass also finds the services that need a local port.
    const destinations = new Map<string, Destination>();
    const inNamespace = variablesWith((name, port) => {
      const destination = { networkIds, name, port };
      destinations.set(keyOf(destination), destination);
      return { host: name, port };
    });
    if (task.relayNetworkIds === undefined) {
      return [...inNamespace, ...portVariables(task, (port) => port)];
    }

    const { ports, links } = await this.#reserve(task, [...destinations.values()]);
    const linkPorts = new Map(links.map((link) => [keyOf(link), link.localPort]));
    const ownPorts = new Map(ports.map(({ targetPort, localPort }) => [targetPort, localPort]));
    return [
      ...variablesWith((name, port) => ({
        host: LOOPBACK,
        port: linkPorts.get(keyOf({ networkIds, name, port })) ?? port,
      })),
      ...portVariables(task, (port) => ownPorts.get(port) ?? port),
    ];
  }

  /**
   * Probes whether a task is ready for its routes. Without this, an update would stop the old task
   * before the new one accepts requests.
   */
  async whyNotReady({ id, service, workingRoutes }: Task): Promise<NotReadyReason | undefined> {
    const routed = this.#state?.routedAddressesOf(id) ?? [];
    for (const { port, address } of routed) {
      try {
        await this.#options.probeTask?.(address);
      } catch {
        // Each healthy task passes through this state, so the text must not read like a failure.
        return `waiting for the task to listen on port ${port}, which a route needs`;
      }
    }
    for (const check of routeChecksOf(service)) {
      const why = await runRouteCheck(this.#options, routed, check);
      if (why !== undefined) return why;
    }
    if (workingRoutes === undefined) return undefined;
    for (const [route, page] of routePagesOf(service)) {
      if (!workingRoutes.includes(route)) continue;
      const why = await checkFirstPage(this.#options, routed, page);
      if (why !== undefined) return why;
    }
    return undefined;
  }

  /**
   * Waits until a stopping task has drained. The managers remove it from load balancing on all
   * nodes, which takes time to propagate.
   */
  async leave(task: Task, { signal }: StepOptions): Promise<void> {
    if (task.targetPorts === undefined) return;
    await sleep(this.#options.clock, TRAFFIC_DRAIN_MS, signal);
    signal.throwIfAborted();
    await this.finishRequests(task, { signal });
  }

  isRouted({ id }: Task): boolean {
    return (this.#state?.routedAddressesOf(id).length ?? 0) > 0;
  }

  /**
   * Resolves when the task has finished its in-flight route requests, or the drain timeout has
   * passed.
   */
  async finishRequests(task: Task, { signal }: StepOptions): Promise<void> {
    const { tcpSockets, clock } = this.#options;
    const pid = task.relayNetworkIds ? "self" : this.#localTasks.get(task.id)?.firstPid;
    if (tcpSockets === undefined || pid === undefined) return;
    await untilRequestsEnd({
      addresses: this.#state?.routedAddressesOf(task.id).map(({ address }) => address) ?? [],
      relayHosts: this.#state?.relayHostsOf(task.id) ?? new Set(),
      sockets: () => tcpSockets(pid),
      graceMs: task.spec.container.stopGracePeriodMs,
      clock,
      signal,
    });
  }

  #newState(): RelayState {
    const state = new RelayState({
      ...this.#options,
      localPortOf: (taskId, port) => this.#options.ports.portOf(taskId, port),
      localTaskOf: (taskId) => this.#localTasks.get(taskId),
    });
    if (this.#servesIpv6) state.serveIpv6();
    return state;
  }

  /**
   * Returns the relay state, which must include the task. After a restart, the agent continues its
   * tasks before the managers have sent their networks.
   */
  #stateWith({ id }: Task): RelayState {
    if (this.#state !== undefined && this.#options.members.has(id)) return this.#state;
    throw new ExecutorError("temporary", "the task's networks are not available on this node yet");
  }

  /** Resolves when the relay knows the ports. */
  async #reserve(task: Task, destinations: readonly Destination[]): Promise<PortReservation> {
    const { ports } = this.#options;
    this.#stateWith(task);
    const reservation = await ports
      .reserve(task.id, numbersOf(task.targetPorts), destinations)
      .catch((cause: unknown) => {
        throw new ExecutorError("temporary", `could not reserve ports: ${messageOf(cause)}`, {
          cause,
        });
      });
    // The task may have ended meanwhile.
    if (!this.#options.members.has(task.id)) ports.release(task.id);
    const state = this.#stateWith(task);
    state.setLinks(ports.links);
    state.taskChanged(task.id);
    const { listeners, targets } = state.take();
    await this.apply({ listeners, targets });
    return reservation;
  }

  /**
   * Waits until no new services arrive, because `docker stack deploy` creates them one after the
   * other.
   */
  async #untilQuiet(signal: AbortSignal): Promise<void> {
    const deadlineMs = this.#options.clock.awake() + STACK_WAIT_MS_MAX;
    for (;;) {
      const leftMs =
        Math.min(this.#serviceAddedAtMs + STACK_QUIET_MS, deadlineMs) - this.#options.clock.awake();
      if (leftMs <= 0) return;
      await sleep(this.#options.clock, leftMs, signal);
      signal.throwIfAborted();
    }
  }

  /** Resolves when this change and all earlier ones were applied or refused. */
  apply(change: RelayChange): Promise<void> {
    return this.#follow(this.#options.relay.apply(change), change);
  }

  /** Awaits a change and reports any failure. Never rejects. */
  async #follow(applied: Promise<void>, { listeners }: RelayChange): Promise<void> {
    const error = await applied.then(() => undefined, messageOf);
    if (error !== undefined) {
      this.#options.logger.warn("a change of the relay is not in effect", { error });
    }
    if (listeners === undefined) return;
    this.#conditions.recordChange(listeners, error);
    this.#report();
  }

  #report(): void {
    const full = this.#options.relay.isFull === true ? [RELAY_IS_FULL] : [];
    this.#options.conditions.set("relay", [...full, ...this.#conditions.list()]);
  }
}
