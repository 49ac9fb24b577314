import type { AttachmentsPort, PreparedEndpoint, WantedEndpoint } from "@waggle/engine-api";
import type { NetworkUpdate } from "@waggle/swarm-agent";
import type { ContainerAttachments, DockerExecutor, TaskNetwork } from "@waggle/swarm-agent/docker";
import { createObjectId } from "@waggle/swarm-identity";
import type { Attachment, Network } from "@waggle/swarm-state";
import { dependencyKey, orTimeout, sleep } from "@waggle/swarm-state/internal";
import type { NodeNetworks } from "../../task-networks/overlay/node-networks.ts";
import { codeOf, messageOf, NodeError } from "../../base/errors.ts";
import { FORMER_NETWORKS_MAX } from "../limits.ts";
import type { Logger } from "../../base/logger.ts";
import type { ManagerStoreOptions } from "./manager-store.ts";

/**
 * How long `docker run --network` waits until the network is set up on its node, and how often it
 * checks.
 */
const ATTACH_NETWORK_TIMEOUT_MS = 30_000;
const ATTACH_NETWORK_POLL_MS = 20;
/**
 * How long a node that leaves the swarm waits for the managers to free the addresses of its
 * attached containers.
 */
const DETACH_TIMEOUT_MS = 3_000;

export interface NodeAttachmentsOptions extends ManagerStoreOptions {
  readonly networks: Pick<
    NodeNetworks,
    "drivers" | "networksAt" | "gatewayOf" | "containerStarted" | "useResolvers"
  >;
  readonly logger: Logger;
}

/**
 * The containers of `docker run` in the swarm's networks. Does nothing on a node that never had
 * one.
 */
export class NodeAttachments implements AttachmentsPort {
  readonly #options: NodeAttachmentsOptions;
  /** This node's networks and attachments in the session with the managers, by `dependencyKey`. */
  readonly #networks = new Map<string, Network>();
  readonly #names = new Map<string, string>();
  readonly #own = new Set<string>();
  #executor: DockerExecutor | undefined;
  #opened: Promise<ContainerAttachments> | undefined;

  constructor(options: NodeAttachmentsOptions) {
    this.#options = options;
  }

  /** Sets the Docker executor. Call it before the agent starts, if the node has a Docker Engine. */
  useExecutor(executor: DockerExecutor): void {
    this.#executor = executor;
  }

  /** Applies an update from the managers. Call it after the networks have received the update. */
  update({ complete, changed, removed }: NetworkUpdate): void {
    for (const known of [this.#networks, this.#own]) {
      if (complete) known.clear();
      for (const key of removed) known.delete(key);
    }
    const before = this.#own.size;
    for (const item of changed) {
      if (item.kind === "network") this.#add(item);
      if (item.kind !== "member" || item.containerId === undefined) continue;
      if (item.nodeId === this.#options.nodeId) this.#own.add(dependencyKey(item));
    }
    // Check the new attachments: a container may have been removed while the agent was offline, or
    // before a slow request was stored.
    if (this.#own.size > before) void this.#catchUp();
  }

  networks(): readonly Network[] {
    return [...this.#networks.values()];
  }

  networkNames(): ReadonlyMap<string, string> {
    return this.#names;
  }

  #add(network: Network): void {
    this.#networks.set(dependencyKey(network), network);
    this.#names.set(network.id, network.spec.name);
    if (this.#names.size <= this.#networks.size + FORMER_NETWORKS_MAX) return;
    const currentIds = new Set(this.networks().map(({ id }) => id));
    const oldest = [...this.#names.keys()].find((id) => !currentIds.has(id));
    if (oldest !== undefined) this.#names.delete(oldest);
  }

  async prepare(wanted: WantedEndpoint): Promise<PreparedEndpoint | undefined> {
    return (await this.#open())?.prepare(wanted);
  }

  async synchronise(): Promise<void> {
    await (await this.#opened)?.synchronise();
  }

  async repair(): Promise<void> {
    if (this.#own.size > 0) await (await this.#opened)?.repair();
  }

  /** Disconnects the containers, because this node is no longer a member. Never rejects. */
  async disconnectAll(): Promise<void> {
    // Another node on this machine may have the networks.
    if (this.#options.networks.drivers.length === 0) return;
    try {
      await (await this.#open())?.disconnectAll();
      // Try briefly to release the addresses. If that fails, they are released when the node is
      // removed.
      if (this.#own.size > 0) {
        await orTimeout(this.#options.network.clock, DETACH_TIMEOUT_MS, this.synchronise());
      }
    } catch (error) {
      const fields = { error: messageOf(error) };
      this.#options.logger.warn("containers may still be in the swarm's networks", fields);
    }
  }

  async close(): Promise<void> {
    this.#executor = undefined;
    await (await this.#opened)?.close();
  }

  async #catchUp(): Promise<void> {
    try {
      // Waits until the host has applied the update.
      await this.#options.networks.networksAt([]);
      await (await this.#open())?.synchronise();
    } catch (error) {
      this.#options.logger.warn("attached containers are not watched", { error: messageOf(error) });
    }
  }

  #open(): Promise<ContainerAttachments> | undefined {
    if (this.#executor !== undefined) this.#opened ??= this.#openWith(this.#executor);
    return this.#opened;
  }

  async #openWith(executor: DockerExecutor): Promise<ContainerAttachments> {
    // Imported lazily, because it loads manager code that most workers never need.
    const { createManagerStore } = await import("./manager-store.ts");
    return executor.openAttachments({
      store: createManagerStore(this.#options),
      join: (attachment) => this.#join(attachment),
      networkAt: (address) =>
        this.#options.networks.networksAt([address]).then(
          ([network]) => network,
          () => undefined,
        ),
      gatewayOf: (networkId) => this.#options.networks.gatewayOf(networkId),
      started: (networkId) => this.#options.networks.containerStarted(networkId),
      useResolvers: (address, servers) => this.#options.networks.useResolvers(address, servers),
      newId: () => createObjectId(this.#options.network.random.bytes),
    });
  }

  /**
   * Waits for an attachment's network. A manager's response can arrive before the session delivers
   * it.
   */
  async #join(attachment: Attachment): Promise<TaskNetwork> {
    const { networks, signal } = this.#options;
    const { clock } = this.#options.network;
    const key = dependencyKey({ kind: "member", id: attachment.id });
    const deadlineMs = clock.awake() + ATTACH_NETWORK_TIMEOUT_MS;
    while (clock.awake() < deadlineMs) {
      try {
        const [network] = this.#own.has(key) ? await networks.networksAt([attachment]) : [];
        if (network !== undefined) return network;
      } catch (error) {
        if (codeOf(error) !== "temporary") throw error;
      }
      await sleep(clock, ATTACH_NETWORK_POLL_MS, signal);
      signal.throwIfAborted();
    }
    throw new NodeError(
      "timeout",
      "the network was not set up on this node in time. Nothing changed. The node's log has the reason",
    );
  }
}
