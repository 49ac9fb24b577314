import { resolve } from "node:path";
import { startNameStandIn } from "@waggle/host-network";
import { formatAddress } from "@waggle/transport";
import { installedProgram, type NodeProgram } from "./system/program.ts";
import { createConditions } from "./base/conditions.ts";
import { standInOf } from "./task-networks/overlay/stand-in.ts";
import { createEnginePorts } from "./engine/engine-ports.ts";
import { type ApiSockets, serveApi } from "./system/serve-api.ts";
import { endAsCopy, resumeUnlessCopy } from "./membership/refused-copy.ts";
import { readIdentity } from "./base/identity/identity-file.ts";
import { LOCKED } from "./base/identity/lock.ts";
import type { MetricsServer } from "./metrics/server.ts";
import { thisHost } from "./base/addresses.ts";
import { assertCanListen } from "./peer/network/cannot-listen.ts";
import {
  DEFAULT_PORT,
  readTypedAddress,
  resolveListenAddress,
} from "./peer/network/typed-address.ts";
import { createNodeState, type NodeState } from "./membership/node-state.ts";
import { MachineTenancy } from "./system/predecessor/tenancy.ts";
import type { NodeContext } from "./base/context.ts";
import { isMachineStopping } from "./system/machine-state.ts";
import { stopLockedTasks } from "./roles/worker.ts";

export interface NodeOptions
  extends Omit<NodeContext, "conditions" | "inTurn" | "apiSockets" | "program">, ApiSockets {
  /** For TCP and UDP, as typed by the user. Port 0: that of the stored membership, otherwise any free port. */
  readonly listenAddress: string | undefined;
  /** Current addresses of other nodes, if the stored ones are outdated. As typed by the user. Default: none. */
  readonly peerAddresses?: readonly string[] | undefined;
  /** Needed in a bundle. Default: this package as it is installed. */
  readonly program?: NodeProgram | undefined;
  /** Where to serve metrics, as typed by the user. Default: nowhere. */
  readonly metricsAddress?: string | undefined;
}

/** A running node with its API. It is a member of a swarm if its data directory contains a membership. */
export interface RunningNode {
  readonly socketPath: string;
  /** Waits until `signal` is aborted, then stops the node. */
  runUntil(signal: AbortSignal, options: { readonly stopTasks: boolean }): Promise<void>;
}

/**
 * Connects all parts of a node. Lock the data directory first (`openDataDirectory`).
 * @throws NodeError if the port is in use or the directory is damaged. Nothing is running then, and nothing changed.
 */
export async function startNode(options: NodeOptions): Promise<RunningNode> {
  const { dataDirectory, logger } = options;
  const listen =
    options.listenAddress === undefined
      ? undefined
      : await resolveListenAddress(options.listenAddress, thisHost);
  const state = createNodeState();
  const context: NodeContext = {
    ...options,
    program: options.program ?? installedProgram(),
    listenAddress: listen && formatAddress(listen),
    peerAddresses: options.peerAddresses?.map(readPeerAddress),
    apiSockets: socketsForTasks(options),
    conditions: createConditions(logger),
    tenancy: await MachineTenancy.open(options),
    inTurn: (change) => state.inTurn(change),
    onCopyRefused: (address) => void endAsCopy(context, state, address),
  };
  const metrics = await startMetrics({ ...options, ...context }, state);
  const stop = async (tasks: "stop" | "leave-running", announcesRestart = false): Promise<void> => {
    metrics?.close();
    state.copy?.stop();
    await state.member?.stop({ tasks, announcesRestart });
    if (state.locked !== undefined && tasks === "stop")
      await stopLockedTasks(context, state.locked);
    await context.tenancy?.close();
  };
  try {
    const identity = await readIdentity(dataDirectory);
    if (identity === undefined) {
      if (listen !== undefined) await assertCanListen(listen);
    } else if ("locked" in identity) {
      state.locked = identity;
      logger.warn({}, LOCKED);
      startNameStandIn(standInOf(context));
    } else {
      await state.inTurn(() => resumeUnlessCopy(context, state, identity));
    }
    // A join waits for it, the API does not.
    if (state.member === undefined && state.locked === undefined)
      void state.inTurn(async () => context.tenancy?.endPredecessors());
    const api = await serveApi(createEnginePorts(context, state), options);
    const { socketPath } = api;
    logger.info({ socketPath, nodeId: identity?.nodeId }, "node started");
    return {
      socketPath,
      runUntil: async (signal, { stopTasks }) => {
        await aborted(signal);
        logger.info({ stopTasks }, "stopping the node");
        const tasksSurvive = !stopTasks && !(await isMachineStopping(process.env));
        // First, because the rest takes time: meanwhile, the swarm has a leader.
        await state.member?.manager?.transferLeadership();
        await api.close();
        // Waits for a join in progress, which would otherwise continue and keep the process alive.
        await state.inTurn(() => stop(stopTasks ? "stop" : "leave-running", tasksSurvive));
        logger.info({}, "node stopped");
      },
    };
  } catch (error) {
    await stop("leave-running");
    throw error;
  }
}

async function startMetrics(
  options: NodeContext & Pick<NodeOptions, "metricsAddress">,
  state: NodeState,
): Promise<MetricsServer | undefined> {
  const { metricsAddress: address, logger } = options;
  if (address === undefined) return undefined;
  const { nodeMetrics } = await import("./metrics/node-metrics.ts");
  const { serveMetrics } = await import("./metrics/server.ts");
  const server = await serveMetrics({ address, families: nodeMetrics(options, state), logger });
  logger.info({ url: server.url }, "serving metrics");
  return server;
}

/** On other systems the Engine runs in a virtual machine, which a socket of the node does not reach. */
function socketsForTasks({ socketPath, sharedSocketPath }: ApiSockets): readonly string[] {
  if (process.platform !== "linux") return [];
  return [resolve(socketPath), ...(sharedSocketPath === undefined ? [] : [sharedSocketPath])];
}

/** @throws NodeError `invalid-argument` */
function readPeerAddress(text: string): string {
  const { host, port = DEFAULT_PORT } = readTypedAddress(text, "--peer-addr");
  return formatAddress({ host, port });
}

function aborted(signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) =>
    signal.addEventListener("abort", () => resolve(), { once: true }),
  );
}
