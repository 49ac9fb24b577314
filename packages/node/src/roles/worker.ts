import { join } from "node:path";
import {
  type Agent,
  type AgentLogger,
  type AgentOptions,
  createAgent,
  type Executor,
} from "@waggle/swarm-agent";
import { createDockerExecutor } from "@waggle/swarm-agent/docker";
import { createProcessExecutor } from "@waggle/swarm-agent/process";
import type { ManagerPeer } from "@waggle/swarm-state";
import { type Address, parseAddress } from "@waggle/transport";
import type { NodeAttachments } from "../protocols/attachments/node-attachments.ts";
import { describeTls } from "../protocols/certificates/own-certificate.ts";
import { type NodeNetworks, openNodeNetworks } from "../task-networks/overlay/node-networks.ts";
import { engineSocketOf } from "../system/find-engine.ts";
import { lateExecutor } from "../system/late-executor.ts";
import { describeNode } from "./describe-node.ts";
import { messageOf, NodeError } from "../base/errors.ts";
import type { Reachability } from "../peer/gossip/reachability.ts";
import type { IdentityStore } from "../base/identity/identity-store.ts";
import type { Identity } from "../base/identity/identity.ts";
import { LOCKED } from "../base/identity/lock.ts";
import { createLogServer } from "../protocols/logs/server.ts";
import type { Logger } from "../base/logger.ts";
import { dialMoved } from "../peer/network/dial-moved.ts";
import type { NodeNetwork } from "../peer/network/node-network.ts";
import { PROTOCOLS } from "../peer/network/protocols.ts";
import { endRelay, type RunningRelay } from "../task-networks/relay/start-node-relay.ts";
import type { NodeContext } from "../base/context.ts";
import { serveTaskAccess } from "../protocols/task-access/serve-tasks.ts";

type NodeName = Pick<Identity, "nodeId" | "advertiseAddress">;

export interface StartAgentOptions extends NodeContext {
  readonly identity: IdentityStore;
  readonly runId: string;
  /** Whether the node has or wants a certificate. */
  readonly usesCertificates: boolean;
  readonly network: NodeNetwork;
  readonly initialManagers: () => readonly ManagerPeer[];
  /** The address that a living node announces by gossip. */
  readonly announcedAddressOf: (nodeId: string) => Address | undefined;
  readonly dashboardPort: () => number | undefined;
  readonly containerNetworks: NodeNetworks;
  readonly relay: RunningRelay;
  readonly attachments: NodeAttachments;
  readonly reachability: Reachability;
}

/** Starts the agent with its executors, and serves the output of its tasks. All nodes do this, managers too. */
export async function startAgent(options: StartAgentOptions): Promise<Agent> {
  const { identity, network, containerNetworks } = options;
  const local = localOptions(options, identity.current, containerNetworks, options);
  const agent = createAgent({
    ...local,
    dial: ({ nodeId, address }, { signal }) =>
      dialMoved(
        network,
        { stored: parseAddress(address), announced: options.announcedAddressOf(nodeId) },
        PROTOCOLS.session.name,
        { signal, hasDeadline: true },
      ),
    initialManagers: options.initialManagers,
    describe: () => ({
      ...local.describe(),
      runId: options.runId,
      dashboardPort: options.dashboardPort(),
      ...containerNetworks.describeHost(),
      // The swarm relies on it, so it must survive a crash.
      tls: options.usesCertificates ? describeTls(identity.stored) : undefined,
      conditions: options.conditions.all(),
    }),
    onTrust: (trust, { isFirst }) => {
      // Any worker can answer a session with the shared key. A manager has its own state to rely on.
      const { manager, nodeKey } = identity.current;
      if (manager === undefined || nodeKey === undefined)
        identity.adoptTrust(trust, { isLatest: isFirst });
    },
    swarmSize: () => identity.current.trust?.swarmSize ?? 0,
    onNetworks: (update) => {
      // It passes on what concerns the overlay networks.
      options.relay.routing.update(update);
      options.attachments.update(update);
      options.reachability.update(update);
    },
    tasksWhenRemoved: options.tasksWhenRemoved,
  });
  options.relay.relay.subscribe(() => agent.refreshDescription());
  options.conditions.reportWith(() => agent.refreshDescription());
  identity.onStored(() => agent.refreshDescription());
  agent.subscribe((event) => options.logger.debug({ event }, "agent"));
  const logs = createLogServer((request, streamOptions) =>
    agent.taskLogs(request.taskId, { ...request, ...streamOptions }),
  );
  network.serve(PROTOCOLS.logs.name, (connection) => {
    void logs.accept(connection);
  });
  serveTaskAccess(network, agent, options.logger);
  network.serve(PROTOCOLS.doctor.name, (connection) => {
    const { host } = parseAddress(identity.current.advertiseAddress);
    import("../protocols/doctor/serve-probes.ts")
      .then(({ serveProbes }) => serveProbes(connection, { host, network, containerNetworks }))
      .catch(() => connection.destroy());
  });
  await agent.start();
  options.relay.routing.follow(agent);
  return agent;
}

/** Stops the tasks that still run on a locked manager, and removes their networks. */
export async function stopLockedTasks(context: NodeContext, node: NodeName): Promise<void> {
  const address = parseAddress(node.advertiseAddress).host;
  const networks = await openNodeNetworks({ ...context, nodeId: node.nodeId, address });
  const agent = createAgent({
    ...localOptions(context, node, networks),
    dial: () => Promise.reject(new NodeError("locked", LOCKED)),
    initialManagers: () => [],
  });
  try {
    await agent.start();
    await agent.stop({ tasks: "stop" });
  } finally {
    await endRelay(context.dataDirectory);
    await networks.close({ keep: false });
  }
  await removeContainers(context, node.nodeId);
}

/**
 * Removes the containers of a node that has left its swarm, and their networks in the Docker Engine. No later agent would
 * know them, and their subnets would conflict with those of the next swarm. Never rejects.
 */
export async function removeContainers(context: NodeContext, nodeId: string): Promise<void> {
  const { logger } = context;
  const socketPath = engineSocketOf(context);
  if (socketPath === undefined) return;
  const docker = createDockerExecutor({ nodeId, socketPath });
  try {
    for (const taskId of (await docker.heldTaskIds?.()) ?? []) await docker.discard?.(taskId);
    await docker.removeUnused?.();
  } catch (error) {
    logger.info({ reason: messageOf(error) }, "could not remove the containers of tasks, if any");
  }
}

/** The options of the agent that need no manager. */
function localOptions(
  context: NodeContext,
  { nodeId, advertiseAddress: address }: NodeName,
  networks: NodeNetworks,
  { attachments, relay, usesCertificates }: Partial<StartAgentOptions> = {},
): Omit<AgentOptions, "dial" | "initialManagers"> {
  const {
    dataDirectory,
    hostname,
    lateEngine,
    apiSockets,
    genericResources = [],
    labels = {},
  } = context;
  const logger = agentLogger(context.logger);
  const common = { nodeHostname: hostname, networks, relay: relay?.routing };
  const directory = join(dataDirectory, "agent");
  const dockerAt = (socketPath: string): Executor => {
    const executor = createDockerExecutor({
      ...common,
      nodeId,
      socketPath,
      apiSockets,
      directory,
      logger,
    });
    attachments?.useExecutor(executor);
    return executor;
  };
  const engineSocket = engineSocketOf(context);
  const docker =
    engineSocket === undefined
      ? lateEngine && lateExecutor(lateEngine.found, dockerAt)
      : dockerAt(engineSocket);
  return {
    nodeId,
    directory,
    executors: [
      createProcessExecutor({
        ...common,
        directory: join(dataDirectory, "processes"),
        onHeld: async () => context.tenancy?.recordTasks(nodeId),
      }),
      ...(docker === undefined ? [] : [docker]),
    ],
    describe: () =>
      describeNode({
        version: context.program.version,
        hostname,
        address,
        networks: networks.drivers,
        wireGuardKey: networks.wireGuardKey,
        // Relays need certificates to connect to each other.
        relayPort: usesCertificates === true ? (relay?.relay.peerPort ?? 0) : undefined,
        genericResources,
        labels,
      }),
    logger,
  };
}

function agentLogger(logger: Logger): AgentLogger {
  return {
    info: (message, fields = {}) => logger.info(fields, message),
    warn: (message, fields = {}) => logger.warn(fields, message),
  };
}
