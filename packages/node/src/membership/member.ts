import type { Agent, AgentStopOptions } from "@waggle/swarm-agent";
import type { DockerExecutor } from "@waggle/swarm-agent/docker";
import type { ManagerPeer } from "@waggle/swarm-state";
import { parseAddress } from "@waggle/transport";
import { NodeAttachments } from "../protocols/attachments/node-attachments.ts";
import { type AuthorityClient, remoteManagers } from "../protocols/certificates/calls.ts";
import type { CertificateRenewer } from "../protocols/certificates/renewer.ts";
import { logUpgrade } from "../migrations/log-upgrade.ts";
import type { UserAccess } from "../manager/users/user-access.ts";
import type { Dashboard } from "../manager/dashboard/dashboard.ts";
import { type GossipNetwork, startGossip } from "../peer/gossip/gossip-network.ts";
import { type KnownPeers, openKnownPeers } from "../peer/gossip/known-peers.ts";
import { STARTING_NOTICE } from "../task-networks/readiness/notice.ts";
import { serveHolder } from "../protocols/holder/server.ts";
import { writeIdentity } from "../base/identity/identity-file.ts";
import { IdentityStore } from "../base/identity/identity-store.ts";
import { dialsWithSharedKeys, type Identity } from "../base/identity/identity.ts";
import type { NewSwarm, RunningManager } from "../manager/manager.ts";
import type { NodeNetworks } from "../task-networks/overlay/node-networks.ts";
import { TaskTraffic } from "../task-networks/task-traffic.ts";
import { agentMetrics } from "../worker/agent-metrics.ts";
import { NodeArtifacts } from "../worker/node-artifacts.ts";
import type { MetricFamily } from "../base/metrics-registry.ts";
import { relayMetrics } from "../task-networks/relay-metrics.ts";
import type { NodeNetwork } from "../peer/network/node-network.ts";
import { secretsOnDisk, startAgent } from "../worker/worker.ts";
import type { NodeContext } from "../base/context.ts";
import { AddressWatch } from "./address/watch.ts";
import { leaveGossip } from "./leave-gossip.ts";
import { ALL_SEEDS_NEW_NODES_MAX, ALL_SEEDS_RESTART_NODES_MAX } from "./limits.ts";
import { ManagerRole } from "./manager-role.ts";
import { createRenewer, untilCertified } from "./member-certificate.ts";
import { PeerAddresses } from "./peer-addresses.ts";
import type { NodeLeases } from "../protocols/leases/node-leases.ts";
import { SessionWatch } from "./session-watch.ts";

export interface StartMemberOptions extends NewSwarm {
  /** The node's open network, which the member closes. */
  readonly network: NodeNetwork;
  readonly identity: Identity;
  /** Whether it was a member before this process started. */
  readonly isResumed?: boolean;
}

/** Starts all parts of a member. If one fails, stops the others and closes the network. */
export async function startMember(
  context: NodeContext,
  options: StartMemberOptions,
): Promise<Member> {
  const member = new Member(context, options);
  try {
    await member.start();
  } catch (error) {
    await member.stop({ tasks: "leave-running" });
    throw error;
  }
  return member;
}

/** A node in a swarm: gossip, agent and, on managers, the manager. */
export class Member {
  readonly network: NodeNetwork;
  /** `undefined` while the member starts. */
  attachments: NodeAttachments | undefined;
  readonly #context: NodeContext;
  readonly #options: StartMemberOptions;
  readonly #identity: IdentityStore;
  readonly #renewer: CertificateRenewer;
  readonly #peers: PeerAddresses;
  readonly #stopped = new AbortController();
  #renewalLoop: Promise<void> | undefined;
  #watching: Promise<void> | undefined;
  #role: ManagerRole | undefined;
  #agent: Agent | undefined;
  #artifacts: NodeArtifacts | undefined;
  #leases: NodeLeases | undefined;
  #docker: DockerExecutor | undefined;
  #gossip: GossipNetwork | undefined;
  #knownPeers: KnownPeers | undefined;
  #traffic: TaskTraffic | undefined;
  #agentMetrics: readonly MetricFamily[] = [];
  #session: SessionWatch | undefined;

  constructor(context: NodeContext, options: StartMemberOptions) {
    const { dataDirectory, platform, logger } = context;
    this.#context = context;
    this.#options = options;
    this.network = options.network;
    this.#identity = new IdentityStore(
      options.identity,
      (identity) => writeIdentity(platform.disk, dataDirectory, identity),
      logger,
      platform.clock,
    );
    this.#peers = new PeerAddresses({
      triesOneSeed: triesOneSeed(options),
      nodeId: options.identity.nodeId,
      given: context.peerAddresses ?? [],
      managers: () => this.knownManagers(),
      nodes: () => this.manager?.knownNodes() ?? [],
      announcedBy: (nodeId) => this.#gossip?.addressOf(nodeId),
    });
    const remote = (): AuthorityClient[] => this.#otherManagers();
    const renewal = { identity: this.#identity, remote, signal: this.#stopped.signal };
    this.#renewer = createRenewer(context, renewal, () => this.manager);
  }

  get identity(): Identity {
    return this.#identity.current;
  }

  /** The identity as it is on disk. */
  get storedIdentity(): Identity {
    return this.#identity.stored;
  }

  get manager(): RunningManager | undefined {
    return this.#role?.manager;
  }

  get users(): UserAccess | undefined {
    return this.#role?.users;
  }

  get dashboard(): Dashboard | undefined {
    return this.#role?.dashboard;
  }

  /** Why the managers refuse this node, for users. Empty if they do not. */
  get problem(): string {
    return this.#session?.describeRemoval() ?? this.#renewer.problem;
  }

  /** Whether the managers have said that this node is not a member any more. */
  get wasRemoved(): boolean {
    return this.#session?.describeRemoval() !== undefined || this.#renewer.wasRemoved;
  }

  get agent(): Agent {
    if (this.#agent === undefined) throw new TypeError("the member has not started");
    return this.#agent;
  }

  async start(): Promise<void> {
    const { network } = this;
    const context = this.#context;
    const { platform, logger } = context;
    const { nodeId, advertiseAddress } = this.identity;
    const { isResumed = false } = this.#options;
    network.setIdentity(this.identity);
    this.#identity.subscribe((identity, before) => this.#identityChanged(identity, before));
    const knownPeers = (this.#knownPeers = await openKnownPeers(context));
    const gossip = await startGossip({
      nodeId,
      advertise: parseAddress(advertiseAddress),
      network,
      seeds: () => this.#peers.seeds(knownPeers.addresses()),
      managerIds: () => this.identity.managers.map((manager) => manager.nodeId),
      folders: () => [context.dataDirectory, this.#docker?.rootFolder() ?? ""].filter(Boolean),
      meta: isResumed ? STARTING_NOTICE : undefined,
      platform,
      logger,
    });
    this.#gossip = gossip;
    knownPeers.follow(gossip);
    const traffic = (this.#traffic = new TaskTraffic(context, this.#identity, {
      gossip,
      isResumed,
    }));
    const runId = this.#serveHolder(gossip);
    await this.#startRole(gossip);
    this.#renewalLoop = this.#renewer.run();
    if (this.#options.isFirst) await untilCertified(this.#identity, network.clock);
    await context.tenancy?.begin(nodeId, this.#stopped.signal);
    const { networks, relay } = await traffic.open(
      secretsOnDisk(context, this.identity) !== "none",
    );
    const attachments = (this.attachments = this.#createAttachments(networks));
    const artifacts = (this.#artifacts = this.#createArtifacts(gossip));
    const { agent, leases } = await startAgent({
      ...context,
      attachments,
      identity: this.#identity,
      runId,
      network,
      initialManagers: () => this.knownManagers(),
      gossip,
      managerPorts: () => ({
        dashboardPort: this.dashboard?.port,
        userPorts: this.users?.report(),
      }),
      containerNetworks: networks,
      relay,
      traffic,
      artifacts,
      stopped: this.#stopped.signal,
      onDocker: (executor) => {
        this.#docker = executor;
        attachments.useExecutor(executor);
      },
    });
    this.#agent = agent;
    this.#leases = leases;
    this.#agentMetrics = agentMetrics(agent);
    gossip.subscribe((peerId) => {
      if (this.#peers.hasMoved(peerId)) agent.retrySession();
    });
    const parts = { agent, identity: this.#identity, renewer: this.#renewer, gossip, attachments };
    this.#session = new SessionWatch(context, { ...parts, network });
    if (networks.drivers.length > 0) context.tenancy?.ownOverlay(nodeId);
    this.#watching = this.#watchAddress();
  }

  knownManagers(): readonly ManagerPeer[] {
    return this.manager?.managers() ?? this.identity.managers;
  }

  /** The metrics of all parts that run now. */
  async metrics(): Promise<readonly MetricFamily[]> {
    const { relay, networks } = this.#traffic ?? {};
    const ofRelay = relay === undefined ? [] : await relayMetrics(relay.relay, this.network.clock);
    return [this.#gossip, this.manager?.monitor, this.manager?.artifacts, this.#artifacts, networks]
      .flatMap((part) => part?.metrics ?? [])
      .concat(this.#agentMetrics, ofRelay);
  }

  /** Whether its manager was removed from the Raft group, and is about to end. */
  isDemoted(): boolean {
    return this.#role?.isDemoted() === true;
  }

  /** Keeps a planned stop from causing a failover. Tasks continue only during a `restart`. */
  async announceStop(kind: "restart" | "shutdown"): Promise<void> {
    await this.#leases?.announceStop(kind);
  }

  /**
   * Withdraws from external load balancers. Call it before a stop that ends the routes of this
   * node. Resolves when load balancers have had time to notice.
   */
  async withdraw(): Promise<void> {
    await this.#traffic?.withdraw();
  }

  /**
   * Stops the member. `leave-running` is for a restart. `stop` is for leaving the swarm: it stops
   * the tasks and notifies the other nodes.
   */
  async stop(options: AgentStopOptions): Promise<void> {
    this.#stopped.abort();
    await this.attachments?.close();
    await this.#agent?.stop(options);
    await this.#artifacts?.close();
    await this.#leases?.close({ keepFences: options.tasks === "leave-running" });
    await this.#traffic?.close({ keep: options.tasks === "leave-running" });
    if (this.#gossip !== undefined) {
      await leaveGossip(this.#gossip, {
        ...options,
        isRestartRecorded: this.#session?.isRestartRecorded === true,
        agent: this.#agent,
        managers: this.#peers.managers(),
        clock: this.network.clock,
        logger: this.#context.logger,
      });
    }
    await this.#role?.stop();
    this.#gossip?.stop();
    await this.#knownPeers?.close();
    await this.#renewalLoop;
    await this.#watching;
    await this.#identity.flush();
    await this.network.close();
  }

  #createArtifacts(gossip: GossipNetwork): NodeArtifacts {
    return new NodeArtifacts(this.#context, {
      identity: () => this.identity,
      network: this.network,
      gossip,
      managers: () => this.knownManagers(),
      ownBlobs: () => this.manager?.artifacts.own,
    });
  }

  #createAttachments(networks: NodeNetworks): NodeAttachments {
    return new NodeAttachments({
      nodeId: this.identity.nodeId,
      network: this.network,
      control: () => (this.isDemoted() ? undefined : this.manager?.control),
      managers: () => this.#peers.managers(),
      networks,
      logger: this.#context.logger,
      signal: this.#stopped.signal,
    });
  }

  #watchAddress(): Promise<void> {
    return new AddressWatch(this.#context, {
      addresses: this.identity,
      network: this.network,
      peers: () => this.#peers.seeds([]),
      signal: this.#stopped.signal,
    }).run();
  }

  #serveHolder(gossip: GossipNetwork): string {
    return serveHolder({
      nodeId: this.identity.nodeId,
      network: this.network,
      gossip,
      conditions: this.#context.conditions,
      nodeOf: (nodeId) => this.manager?.store.view().get("node", nodeId),
      signal: this.#stopped.signal,
    });
  }

  async #startRole(gossip: GossipNetwork): Promise<void> {
    const role = new ManagerRole({
      context: this.#context,
      identity: this.#identity,
      network: this.network,
      gossip,
      otherManagers: () => this.#otherManagers(),
      onPortsChanged: () => this.#agent?.refreshDescription(),
      signal: this.#stopped.signal,
    });
    this.#role = role;
    this.network.onRefused((reason) => {
      if (reason === "revoked") role.ended("removed");
      this.#renewer.refreshTrust();
    });
    await role.start(this.#options);
    role.check();
  }

  #identityChanged(identity: Identity, before: Identity): void {
    this.network.setIdentity(identity);
    const stage = identity.trust?.upgradeStage;
    if (stage !== before.trust?.upgradeStage) logUpgrade(this.#context.logger, stage);
    if (dialsWithSharedKeys(before) && !dialsWithSharedKeys(identity)) this.manager?.reconnect();
    if (identity.trust === before.trust && identity.credentials === before.credentials) return;
    this.#renewer.check();
    this.#role?.check();
    if (identity.credentials !== before.credentials) this.#agent?.retrySession();
  }

  #otherManagers(): AuthorityClient[] {
    return remoteManagers(this.network, this.#peers.managers(), this.#stopped.signal);
  }
}

function triesOneSeed({ identity, isResumed }: StartMemberOptions): boolean {
  const size = identity.trust?.swarmSize ?? 0;
  if (isResumed !== true) return size > ALL_SEEDS_NEW_NODES_MAX;
  return identity.manager === undefined && size > ALL_SEEDS_RESTART_NODES_MAX;
}
