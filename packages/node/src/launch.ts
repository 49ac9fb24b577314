import type { EnginePorts } from "@waggle/engine-api";
import { formatAddress } from "@waggle/transport";
import { createConditions } from "./base/conditions.ts";
import type { NodeContext } from "./base/context.ts";
import { readIdentity } from "./base/identity/identity-file.ts";
import { LOCKED } from "./base/identity/autolock.ts";
import { createTicks } from "./base/ticks.ts";
import { createEnginePorts } from "./engine/engine-ports.ts";
import { createNodeState, type NodeState } from "./membership/node-state.ts";
import { stopAsDuplicate, resumeUnlessDuplicate } from "./membership/duplicate-node.ts";
import { restartMember } from "./membership/restart-member.ts";
import type { MetricsServer } from "./metrics/server.ts";
import { assertCanListen } from "./peer/network/cannot-listen.ts";
import {
  DEFAULT_PORT,
  parseAddressOption,
  resolveListenAddress,
} from "./peer/network/address-option.ts";
import { stopLockedTasks } from "./worker/worker.ts";
import { fallbackDnsOptions } from "./task-networks/overlay/fallback-dns.ts";

/** Options of {@link launchNode}. Addresses are unparsed user input. */
export interface LaunchOptions extends Omit<
  NodeContext,
  "conditions" | "ticks" | "inTurn" | "tenancy" | "onCopyRefused" | "onNewAddress" | "enginePorts"
> {
  /** Where to serve metrics. Default: nowhere. */
  readonly metricsAddress?: string | undefined;
}

export interface LaunchedNode<Api> {
  readonly api: Api;
  readonly state: NodeState;
  stop(options: { readonly stopTasks: boolean }): Promise<void>;
}

/**
 * Connects all parts of a node on any platform, and resumes the membership that is in its data
 * directory.
 * @param serve Makes the API reachable.
 * @throws NodeError if the port is in use or the directory is damaged. Nothing is running then, and
 *   nothing changed.
 */
export async function launchNode<Api extends { close(): Promise<void> }>(
  options: LaunchOptions,
  serve: (deps: EnginePorts) => Promise<Api>,
): Promise<LaunchedNode<Api>> {
  const { dataDirectory, platform, logger } = options;
  const listen =
    options.listenAddress === undefined
      ? undefined
      : await resolveListenAddress(options.listenAddress, platform.network);
  const state = createNodeState();
  const context: NodeContext = {
    ...options,
    listenAddress: listen && formatAddress(listen),
    peerAddresses: options.peerAddresses?.map(readPeerAddress),
    conditions: createConditions(logger),
    ticks: createTicks(platform.clock, () => state.member?.identity.trust?.swarmSize ?? 0),
    tenancy: await platform.machine.openTenancy?.(options),
    inTurn: (change) => state.inTurn(change),
    onCopyRefused: (address) => void stopAsDuplicate(context, state, address),
    onNewAddress: (stopped) => void restartMember(context, state, stopped),
    enginePorts: () => createEnginePorts(context, state),
  };
  const metrics = await startMetrics(context, state, options.metricsAddress);
  const stop = async (tasks: "stop" | "leave-running", announcesRestart = false): Promise<void> => {
    metrics?.close();
    state.copy?.stop();
    await state.member?.stop({ tasks, announcesRestart });
    if (state.locked !== undefined && tasks === "stop") {
      await stopLockedTasks(context, state.locked);
    }
    await context.tenancy?.close();
  };
  try {
    const identity = await readIdentity(platform.disk, dataDirectory);
    if (identity === undefined) {
      if (listen !== undefined) await assertCanListen(platform.network, listen);
    } else if ("locked" in identity) {
      state.locked = identity;
      logger.warn(LOCKED);
      platform.hostNetwork.startNameStandIn(fallbackDnsOptions(context));
    } else {
      await state.inTurn(() => resumeUnlessDuplicate(context, state, identity));
    }
    // A join waits for this clean-up, but the API does not.
    if (state.member === undefined && state.locked === undefined) {
      void state.inTurn(async () => context.tenancy?.endPredecessors());
    }
    const api = await serve(context.enginePorts());
    return {
      api,
      state,
      stop: async ({ stopTasks }) => {
        logger.info("stopping the node", { stopTasks });
        const tasksSurvive = !stopTasks && !(await platform.machine.isStopping(logger));
        await state.member?.announceStop(tasksSurvive ? "restart" : "shutdown");
        // Transfer leadership first, so that the swarm has a leader during the slow remainder of
        // the shutdown.
        await state.member?.manager?.transferLeadership();
        if (!tasksSurvive) await state.member?.withdraw();
        await api.close();
        // Waits for a join in progress, which would otherwise continue and keep the process alive.
        await state.inTurn(() => stop(stopTasks ? "stop" : "leave-running", tasksSurvive));
        logger.info("node stopped");
      },
    };
  } catch (error) {
    await stop("leave-running");
    throw error;
  }
}

async function startMetrics(
  context: NodeContext,
  state: NodeState,
  address: string | undefined,
): Promise<MetricsServer | undefined> {
  if (address === undefined) return undefined;
  const { logger } = context;
  const { nodeMetrics } = await import("./metrics/node-metrics.ts");
  const { serveMetrics } = await import("./metrics/server.ts");
  const server = await serveMetrics({ address, families: nodeMetrics(context, state), logger });
  logger.info("serving metrics", { url: server.url });
  return server;
}

/** @throws NodeError `invalid-argument` */
function readPeerAddress(text: string): string {
  const { host, port = DEFAULT_PORT } = parseAddressOption(text, "--peer-addr");
  return formatAddress({ host, port });
}
