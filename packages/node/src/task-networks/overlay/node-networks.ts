import { isIPv6 } from "node:net";
import type { HostNetwork, MissingPart } from "@waggle/host-network";
import { ExecutorError, type NetworkUpdate } from "@waggle/swarm-agent";
import type { TaskNetwork, TaskNetworks } from "@waggle/swarm-agent/docker";
import type { NetworkAddress, NodeCondition, NodeDescription, Task } from "@waggle/swarm-state";
import {
  directNetworkOf,
  ingressAddressOf,
  localSourcesOf,
  orTimeout,
  sleep,
} from "@waggle/swarm-state/internal";
import { isLoopback } from "../../base/addresses.ts";
import type { NodeContext } from "../../base/context.ts";
import { messageOf } from "../../base/errors.ts";
import {
  LOOPBACK_NETWORK_MTU,
  NAT_NETWORK_MTU_MAX,
  NETWORK_CHANGES_WAIT_MS,
  TRAFFIC_DRAIN_MS,
} from "../limits.ts";
import { NetworkMetrics } from "../network-metrics.ts";
import type { MetricFamily } from "../../base/metrics-registry.ts";
import { ChangeQueue } from "./change-queue.ts";
import { EncryptionProgress } from "./encryption-progress.ts";
import { networkConditions } from "./network-conditions.ts";
import { createNetworkTranslator } from "./network-state.ts";
import { setMarker } from "./overlay-marker.ts";
import { KnownHostRoutes } from "./host-routes.ts";
import { ingressRedirectOf, toTaskNetwork } from "./task-network.ts";

export interface NodeNetworksOptions extends Pick<
  NodeContext,
  "dataDirectory" | "program" | "platform" | "logger" | "usesOverlay" | "conditions"
> {
  readonly nodeId: string;
  /** Whether the WireGuard key may be on the disk. */
  readonly storesKey: boolean;
  /** This node's advertised address, without port. */
  readonly address: string;
  /** Behind NAT, the address of this machine that `address` leads to. Default: `address`. */
  readonly localAddress?: string;
  /** UDP port of the swarm's networks. Default 4789. */
  readonly dataPathPort?: number | undefined;
  /** Called when a task has left load balancing. Its stop signal waits for the result. */
  readonly finishRequests?: TaskNetworks["leave"];
  /** Whether routes send requests to the task. Default: yes. */
  readonly isRouted?: (task: Task) => boolean;
}

/** What keeps a node from having all features of networks, for `doctor network`. */
export interface NetworkDiagnosis {
  /**
   * Present if the node has no overlay networks. `isExpected`: its user or system cannot have them,
   * or they are off.
   */
  readonly noOverlay?:
    | {
        readonly reason: string;
        readonly isExpected: boolean;
        readonly missing?: MissingPart | undefined;
      }
    | undefined;
  readonly noEncryption?: string | undefined;
  readonly missingForEncryption?: MissingPart | undefined;
  /** Published ports that other programs use. */
  readonly portProblems: string[];
}

type HostDescription = Pick<
  NodeDescription,
  "overlayMtu" | "hostRoutes" | "ipv6HostRoutes" | "encryptionStage"
>;

/** The swarm's overlay networks on this node. */
export interface NodeNetworks extends TaskNetworks {
  /** Network drivers that this node supports, for its description. */
  readonly drivers: readonly string[];
  /** The node's public key, if it supports encrypted networks. */
  readonly wireGuardKey?: string | undefined;
  /**
   * The networks of these addresses on this host.
   * @throws ExecutorError `temporary` if one is not there yet.
   */
  networksAt(addresses: readonly NetworkAddress[]): Promise<readonly TaskNetwork[]>;
  /** This node's address in a network, if it has one. */
  gatewayOf(networkId: string): string | undefined;
  /** Call it after a running container or process was connected to the network. */
  containerStarted(networkId: string): Promise<void>;
  /**
   * Sets the DNS servers of a container of `docker run` on this node, which the managers do not
   * know.
   */
  useResolvers(address: NetworkAddress, servers: readonly string[]): Promise<void>;
  /** What the managers must know of this machine's own networks. */
  describeHost(): HostDescription;
  /** Sets the callback for a new `encryptionStage` in that description. */
  reportWith(report: () => void): void;
  diagnose(): NetworkDiagnosis;
  readonly metrics?: readonly MetricFamily[];
  /** Applies an update from the managers. */
  update(update: NetworkUpdate): void;
  /** Resolves when all updates so far were applied or refused. */
  applied(): Promise<void>;
  /** Marks a host as lost or reachable. */
  hostChanged(host: string, isLost: boolean): void;
  /** `keep: true` leaves the networks working for the next process. */
  close(options: { readonly keep: boolean }): Promise<void>;
}

const NEW_KEY = "waiting until the managers pass on this node's new key for encrypted networks";

/** The networks of a host that supports them. */
export class HostNodeNetworks implements NodeNetworks {
  readonly drivers: readonly string[];
  readonly wireGuardKey: string | undefined;
  readonly #host: HostNetwork;
  readonly #routes = new KnownHostRoutes();
  readonly #options: NodeNetworksOptions;
  readonly #translator;
  readonly #changes: ChangeQueue;
  readonly #metrics: NetworkMetrics;
  readonly #report: (conditions: readonly NodeCondition[]) => void;
  readonly #encryption: EncryptionProgress;
  #onNewStage: (() => void) | undefined;
  #conditions: readonly NodeCondition[] = [];
  /** The public key that other nodes expect of this one. */
  #announcedKey: string | undefined;

  constructor(host: HostNetwork, options: NodeNetworksOptions) {
    const { nodeId, address, conditions, logger } = options;
    this.#options = options;
    this.#host = host;
    const { ipv6 = false, encryption: { publicKey, reason } = {} } = host.capabilities;
    this.drivers = [isIPv6(address) ? "overlay-over-ipv6" : "overlay", ...(ipv6 ? ["ipv6"] : [])];
    this.wireGuardKey = publicKey;
    if (reason !== undefined) {
      logger.info("this node does not support encrypted networks", { reason });
    }
    this.#translator = createNetworkTranslator({
      ownNodeId: nodeId,
      mtu: isLoopback(address) ? LOOPBACK_NETWORK_MTU : undefined,
    });
    this.#metrics = new NetworkMetrics(host);
    this.#changes = new ChangeQueue(host, (error) => {
      this.#metrics.failures += 1;
      logger.warn("network change not applied yet; it is retried", { error: messageOf(error) });
    });
    this.#encryption = new EncryptionProgress({
      ...options,
      host,
      applied: () => this.#changes.applied,
      onChange: () => this.#onNewStage?.(),
    });
    this.#report = (list) => {
      this.#conditions = list;
      conditions.set("networks", list);
    };
    host.subscribe(() => {
      this.#report(networkConditions(host, (id) => this.#translator.network(id)?.spec.name));
      const waiting = host.obstacles.filter(({ kind }) => kind === "member" || kind === "service");
      if (waiting.length > 0) logger.warn("parts of networks are not in effect yet", { waiting });
    });
  }

  get metrics(): readonly MetricFamily[] {
    return this.#metrics.families;
  }

  update(update: NetworkUpdate): void {
    this.#metrics.update(update);
    const own = update.changed.find(({ id }) => id === this.#options.nodeId);
    if (own?.kind === "member") this.#announcedKey = own.hostKey;
    if (update.complete) this.#changes.replaceAll(this.#translator.toState(update.changed));
    else this.#changes.apply(this.#translator.toChange(update));
    if (
      update.complete ||
      own !== undefined ||
      update.changed.some(({ kind }) => kind === "network")
    ) {
      this.#encryption.follow(this.#translator.ownNetworks());
    }
  }

  applied(): Promise<void> {
    return this.#changes.applied;
  }

  hostChanged(host: string, isLost: boolean): void {
    const done = isLost ? this.#host.hostLost(host) : this.#host.hostReturned(host);
    done.catch((error: unknown) => {
      const message = "the tasks of a failed or returned node may get wrong connections";
      this.#options.logger.warn(message, { host, error: messageOf(error) });
    });
  }

  async join(task: Task): Promise<readonly TaskNetwork[]> {
    if (task.addresses === undefined) return [];
    const networks = await this.networksAt(task.addresses);
    const isEncrypted = ({ networkId }: NetworkAddress): boolean =>
      this.#translator.network(networkId)?.spec.encrypted === true;
    const hasNewKey = this.#announcedKey !== undefined && this.#announcedKey !== this.wireGuardKey;
    if (hasNewKey && task.addresses.some(isEncrypted)) {
      throw new ExecutorError("temporary", NEW_KEY);
    }
    return networks;
  }

  gatewayOf(networkId: string): string | undefined {
    return this.#host.bridgeOf(networkId)?.gateway;
  }

  containerStarted(networkId: string): Promise<void> {
    return this.#host.containerStarted(networkId);
  }

  async useResolvers(address: NetworkAddress, servers: readonly string[]): Promise<void> {
    const change = this.#translator.withResolvers(address, servers);
    if (change === undefined) return;
    this.#changes.apply(change);
    await this.#untilApplied();
  }

  describeHost(): HostDescription {
    const { address, localAddress = address, platform, logger } = this.#options;
    const { mtu } = this.#host.capabilities;
    const mtuMax = localAddress === address ? Infinity : NAT_NETWORK_MTU_MAX;
    const routes = this.#routes.read(platform.hostNetwork, logger);
    const encryptionStage = this.#encryption.confirmed;
    return { overlayMtu: mtu && Math.min(mtu, mtuMax), ...routes, encryptionStage };
  }

  reportWith(report: () => void): void {
    this.#onNewStage = report;
  }

  diagnose(): NetworkDiagnosis {
    const { capabilities, problems } = this.#host;
    const portProblems = problems.map(({ message }) => message);
    const { reason: noEncryption, missing: missingForEncryption } = capabilities.encryption ?? {};
    return { noEncryption, missingForEncryption, portProblems };
  }

  async networksAt(addresses: readonly NetworkAddress[]): Promise<readonly TaskNetwork[]> {
    await this.#untilApplied();
    return addresses.map(({ networkId, address }) => {
      const obstacle = this.#conditions.find(
        ({ kind, subject = networkId }) => kind === "network" && subject === networkId,
      );
      if (obstacle !== undefined) throw new ExecutorError("temporary", obstacle.message);
      const network = this.#translator.network(networkId);
      const bridge = this.#host.bridgeOf(networkId);
      if (network === undefined || bridge === undefined) {
        throw new ExecutorError(
          "temporary",
          `network ${networkId} is not available on this node yet`,
        );
      }
      return toTaskNetwork(network, bridge, address);
    });
  }

  async configure(task: Task, namespace: string): Promise<void> {
    const networkId = directNetworkOf(task);
    const own = task.addresses?.find((address) => address.networkId === networkId);
    const redirect = ingressRedirectOf(task, (id) => this.#translator.network(id));
    if (redirect !== undefined) {
      const { from, to } = redirect;
      await this.#host.redirectInside?.({ ...from, namespace }, to).catch((error: unknown) => {
        const message = "published ports reach this task only if it listens on all addresses";
        this.#options.logger.warn(message, { taskId: task.id, error: messageOf(error) });
      });
    }
    await this.#pin(task, namespace).catch((error: unknown) => {
      const message = "another task on this node could intercept the traffic of this one";
      this.#options.logger.warn(message, { taskId: task.id, error: messageOf(error) });
    });
    if (own === undefined) return;
    // After a restart of the agent, the host may not have the network yet.
    await this.#untilApplied();
    await this.#host.keepClientAddresses({ ...own, namespace });
  }

  async #pin(task: Task, namespace: string): Promise<void> {
    const address = ingressAddressOf(task);
    if (address === undefined) return;
    if (this.#host.bridgeOf(address.networkId) === undefined) await this.#untilApplied();
    await this.#host.pinMember?.({ ...address, namespace });
  }

  async started(task: Task): Promise<void> {
    for (const { networkId } of task.addresses ?? []) await this.#host.containerStarted(networkId);
  }

  /**
   * Waits until a stopping task has drained. The managers remove it from load balancing on all
   * nodes, which takes time to propagate.
   */
  async leave(task: Task, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    if (task.addresses === undefined) return;
    // All replicas that share a moving volume stop together, so no other task can take the traffic.
    // Draining then only helps a route, which holds requests.
    const isShared = localSourcesOf(task.spec).some((source) => !source.includes("{{"));
    if (task.stopCause === "volume" && isShared && this.#options.isRouted?.(task) === false) return;
    await sleep(this.#options.platform.clock, TRAFFIC_DRAIN_MS, signal);
    signal.throwIfAborted();
    await this.#options.finishRequests?.(task, { signal });
  }

  async close(options: { readonly keep: boolean }): Promise<void> {
    this.#encryption.stop();
    await this.#host.close(options).finally(() => this.#report([]));
    if (!options.keep) await setMarker(this.#options, false);
  }

  /** @throws ExecutorError `temporary` if the programs of the host hang. */
  async #untilApplied(): Promise<void> {
    const { clock } = this.#options.platform;
    if ((await orTimeout(clock, NETWORK_CHANGES_WAIT_MS, this.#changes.applied)) === "timeout") {
      throw new ExecutorError("temporary", "this node is still changing its networks");
    }
  }
}
