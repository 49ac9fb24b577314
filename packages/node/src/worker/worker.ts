import { join } from "node:path";
import {
  type Agent,
  type AgentOptions,
  type ArtifactSource,
  createAgent,
  type SecretsOnDisk,
} from "@waggle/swarm-agent";
import type { ManagerPeer, NodeDescription } from "@waggle/swarm-state";
import { parseAddress } from "@waggle/transport";
import type { NodeAttachments } from "../protocols/attachments/node-attachments.ts";
import { describeTls } from "../protocols/certificates/own-certificate.ts";
import { watchPaths } from "../protocols/paths/watch-paths.ts";
import type { NodeNetworks } from "../task-networks/overlay/node-networks.ts";
import { openNodeNetworks } from "../task-networks/overlay/open-networks.ts";
import { deleteStoredKey } from "../task-networks/overlay/stored-key.ts";
import type { TaskTraffic } from "../task-networks/task-traffic.ts";
import { describeNode } from "./describe-node.ts";
import { openDiskMeter, watchSpace } from "./disks.ts";
import { NodeError } from "../base/errors.ts";
import type { IdentityStore } from "../base/identity/identity-store.ts";
import { type Identity, workersAtLeast } from "../base/identity/identity.ts";
import { LOCKED } from "../base/identity/autolock.ts";
import type { GossipNetwork } from "../peer/gossip/gossip-network.ts";
import { dialMoved } from "../peer/network/dial.ts";
import type { NodeNetwork } from "../peer/network/node-network.ts";
import { PROTOCOLS } from "../peer/network/protocols.ts";
import { stopLeftoverRelay, type RunningRelay } from "../task-networks/relay/start-node-relay.ts";
import type { NodeContext } from "../base/context.ts";
import { agentClock } from "../base/ticks.ts";
import type { ExecutorOptions } from "../base/platform.ts";
import { resolveLocalAddress } from "../peer/network/member-addresses.ts";
import { serveAgent } from "./serve-agent.ts";
import { openLeases } from "./leases.ts";
import type { NodeLeases } from "../protocols/leases/node-leases.ts";

type NodeName = Pick<Identity, "nodeId" | "advertiseAddress">;

export interface StartAgentOptions extends NodeContext {
  readonly identity: IdentityStore;
  readonly runId: string;
  readonly network: NodeNetwork;
  readonly initialManagers: () => readonly ManagerPeer[];
  readonly gossip: Pick<GossipNetwork, "addressOf" | "stateOf" | "summary" | "slowdown">;
  readonly managerPorts: () => Pick<NodeDescription, "dashboardPort" | "userPorts">;
  readonly containerNetworks: NodeNetworks;
  readonly relay: RunningRelay;
  readonly attachments: NodeAttachments;
  readonly traffic: TaskTraffic;
  readonly artifacts: ArtifactSource;
  readonly onDocker: ExecutorOptions["onDocker"];
  /** Aborted when the member stops. */
  readonly stopped: AbortSignal;
}

/**
 * Starts the agent with its executors, and serves the output of its tasks. All nodes do this,
 * managers too.
 */
export async function startAgent(
  options: StartAgentOptions,
): Promise<{ agent: Agent; leases: NodeLeases | undefined }> {
  const { identity, network, gossip, containerNetworks } = options;
  const local = localOptions(options, identity.current, containerNetworks, options);
  // Leases need the tasks that the agent restores, and those must not start before their leases.
  const leasesOpened = Promise.withResolvers<NodeLeases | undefined>();
  let hasLeases = (): boolean => false;
  const agent = createAgent({
    ...local,
    dial: ({ nodeId, address }, { signal }) =>
      dialMoved(
        network,
        { stored: parseAddress(address), announced: gossip.addressOf(nodeId) },
        PROTOCOLS.session.name,
        { signal, hasDeadline: true },
      ),
    initialManagers: options.initialManagers,
    describe: () => ({
      ...local.describe(),
      runId: options.runId,
      ...options.managerPorts(),
      ...containerNetworks.describeHost(),
      // Report the persisted identity, because the managers rely on this report and it must still
      // hold after a crash.
      tls: describeTls(identity.stored),
      conditions: options.conditions.all(),
      ...(hasLeases() && { hasLeases: true }),
      failingRoutes: options.relay.routing.failingRoutes,
    }),
    onTrust: (trust, { isFirst }) => {
      // With the shared key, any worker could impersonate a manager in a session. So a manager that
      // still has that key trusts only its own state.
      const { manager, nodeKey } = identity.current;
      if (manager === undefined || nodeKey === undefined) {
        identity.adoptTrust(trust, { isLatest: isFirst });
      }
    },
    swarmSize: () => identity.current.trust?.swarmSize ?? 0,
    slowdown: (managerId) => gossip.slowdown?.(managerId) ?? 1,
    seemsDead: (managerId) => gossip.stateOf(managerId) === "dead",
    onNetworks: (update) => {
      options.traffic.update(update);
      options.attachments.update(update);
    },
    tasksWhenRemoved: options.tasksWhenRemoved,
    resumeTasks: options.resumeTasks,
    isCutOff: () => hasOtherWorkers(identity.current) && gossip.summary().members.alive <= 1,
    secretsOnDisk: () => secretsOnDisk(options, identity.current),
    admit: async (task, step) => (await leasesOpened.promise)?.admit(task, step),
    whyNotReady: (task) => options.relay.routing.whyNotReady(task),
  });
  options.relay.relay.subscribe(() => agent.refreshDescription());
  options.conditions.reportWith(() => agent.refreshDescription());
  containerNetworks.reportWith(() => agent.refreshDescription());
  identity.subscribe((now, before) => {
    if (secretsOnDisk(options, now) === "none" && secretsOnDisk(options, before) !== "none") {
      void deleteStoredKey(options);
    }
  });
  identity.onStored(() => agent.refreshDescription());
  agent.subscribe((event) => {
    // The texts of a status can quote secrets, which only managers can mask.
    const status = event.type === "task:status" ? { status: event.status.state } : {};
    options.logger.debug("agent", { event: { ...event, ...status } });
  });
  const diskMeter = openDiskMeter(options, agent, local.describe());
  serveAgent(agent, options.relay.relay, {
    ...options,
    diskMeter,
    host: await resolveLocalAddress(identity.current, options.platform.network),
  });
  agent.subscribe((event) => options.traffic.agentChanged(event));
  agent.subscribe((event) => {
    if (event.type === "session:refused" && event.fatal) void deleteStoredKey(options);
  });
  await agent.start();
  watchSpace(options, diskMeter, options.stopped);
  const dataPathPort = identity.current.trust?.dataPathPort;
  void watchPaths({ ...options, paths: options.traffic.paths, dataPathPort }, options.stopped);
  options.traffic.follow(agent);
  const ownsOverlay = containerNetworks.drivers.length > 0;
  const leases = await openLeases({ ...options, ownsOverlay }, agent, local.executors);
  leasesOpened.resolve(leases);
  hasLeases = () => leases?.exist === true;
  if (hasLeases()) agent.refreshDescription();
  return { agent, leases };
}

/** Whether the swarm certainly has other workers. */
function hasOtherWorkers(identity: Identity): boolean {
  return workersAtLeast(identity) > (identity.manager === undefined ? 1 : 0);
}

/** Which secrets may be stored on disk. A manager with autolock must store none. */
export function secretsOnDisk(
  { storesSecrets }: NodeContext,
  { manager }: Identity,
): SecretsOnDisk {
  if (manager?.unlockKey !== undefined) return "none";
  return storesSecrets === true ? "all" : "issued-keys";
}

/** Stops the tasks that still run on a locked manager, and removes their networks. */
export async function stopLockedTasks(context: NodeContext, node: NodeName): Promise<void> {
  const address = parseAddress(node.advertiseAddress).host;
  const networks = await openNodeNetworks({
    ...context,
    nodeId: node.nodeId,
    address,
    // The real listen address is unknown, because it is in the encrypted part of the identity.
    localAddress: await resolveLocalAddress(
      { ...node, listenAddress: "0.0.0.0:0" },
      context.platform.network,
    ),
    storesKey: false,
  });
  const agent = createAgent({
    ...localOptions(context, node, networks),
    dial: () => Promise.reject(new NodeError("locked", LOCKED)),
    initialManagers: () => [],
    secretsOnDisk: () => "none",
  });
  try {
    await agent.start();
    await agent.stop({ tasks: "stop" });
  } finally {
    await stopLeftoverRelay(context.platform.disk, context.dataDirectory);
    await networks.close({ keep: false });
  }
  await context.platform.executors.removeContainers(context, node.nodeId);
}

/** The options of the agent that need no manager. */
function localOptions(
  context: NodeContext,
  { nodeId, advertiseAddress: address }: NodeName,
  networks: NodeNetworks,
  { onDocker, relay, artifacts }: Partial<StartAgentOptions> = {},
): Omit<AgentOptions, "dial" | "initialManagers"> {
  const { random, disk, executors } = context.platform;
  const clock = agentClock(context.platform.clock, context.ticks);
  return {
    nodeId,
    directory: join(context.dataDirectory, "agent"),
    executors: executors.create(context, {
      nodeId,
      networks,
      relay: relay?.routing,
      artifacts,
      clock,
      onDocker: (executor) => onDocker?.(executor),
    }),
    describe: () =>
      describeNode(context, {
        address,
        networks: networks.drivers,
        wireGuardKey: networks.wireGuardKey,
        relayPort: relay && (relay.relay.peerPort ?? 0),
        routePorts: relay?.routing.routePorts,
      }),
    clock,
    random: random.next,
    bootId: context.platform.machine.bootId,
    // Retained logs need the files of a real disk.
    ...(disk.records
      ? { recordFiles: disk.records }
      : { keptLogsDirectory: join(context.dataDirectory, "kept-logs") }),
    ...(disk.memory && { memoryFiles: disk.memory }),
    logger: context.logger,
  };
}
