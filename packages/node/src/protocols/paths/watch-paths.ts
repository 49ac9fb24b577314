import { VXLAN_PORT_DEFAULT, WIREGUARD_PORT_DEFAULT } from "@waggle/host-network";
import { runPeriodically } from "@waggle/swarm-state/internal";
import type { NodeContext } from "../../base/context.ts";
import { NodeError } from "../../base/errors.ts";
import type { HostNetworkPort } from "../../base/platform.ts";
import type { GossipNetwork } from "../../peer/gossip/gossip-network.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import type { NodeNetworks } from "../../task-networks/overlay/node-networks.ts";
import type { OverlayPath, UsedPaths } from "../../task-networks/overlay/used-paths.ts";
import { tryConnect } from "../doctor/try-connect.ts";
import { PATH_DIAGNOSES_SERVED_MAX } from "./limits.ts";
import { PathMonitor, type PathProbes } from "./path-monitor.ts";

/** Time between two rounds of checks of overlay paths. */
const PATH_ROUND_MS = 10_000;

export interface WatchPathsOptions extends Pick<
  NodeContext,
  "platform" | "conditions" | "ticks" | "logger"
> {
  readonly network: NodeNetwork;
  readonly gossip: Pick<GossipNetwork, "addressOf" | "stateOf">;
  readonly containerNetworks: NodeNetworks;
  readonly paths: UsedPaths;
  readonly dataPathPort: number | undefined;
}

/** Reports the blocked overlay paths of this node as conditions, until `signal` is aborted. */
export async function watchPaths(options: WatchPathsOptions, signal: AbortSignal): Promise<void> {
  const { platform, conditions, gossip, paths, dataPathPort = VXLAN_PORT_DEFAULT } = options;
  const { pingGateway } = platform.hostNetwork;
  if (pingGateway === undefined || options.containerNetworks.drivers.length === 0) return;
  serveDiagnoses(options);
  const monitor = new PathMonitor({
    paths,
    probes: createProbes(options, pingGateway),
    isAlive: (nodeId) => ["alive", "suspect"].includes(gossip.stateOf(nodeId)),
    random: platform.random.next,
    ports: { plain: dataPathPort, encrypted: WIREGUARD_PORT_DEFAULT },
  });
  const context = { clock: options.ticks, logger: options.logger, signal, immediate: true };
  await runPeriodically(context, "check the overlay paths", PATH_ROUND_MS, async () => {
    conditions.set("paths", await monitor.runRound());
  }).ended;
  conditions.set("paths", []);
}

/** Resolves to the MTU of the path's network. Rejects unless this node has set that network up. */
async function requireNetwork(networks: NodeNetworks, path: OverlayPath): Promise<number> {
  const [found] = await networks.networksAt([
    { networkId: path.networkId, address: path.ownAddress },
  ]);
  if (found === undefined) throw new NodeError("unavailable", "it has no overlay networks");
  return found.mtu;
}

function createProbes(
  { network, gossip, containerNetworks }: WatchPathsOptions,
  pingGateway: NonNullable<HostNetworkPort["pingGateway"]>,
): PathProbes {
  return {
    ping: async (path) => pingGateway(path.address, await requireNetwork(containerNetworks, path)),
    diagnose: async (path) => {
      const mtu = await requireNetwork(containerNetworks, path);
      const address = gossip.addressOf(path.nodeId);
      if (address === undefined) throw new NodeError("unavailable", "the node may be down");
      // The kernel accepts a connection even while the node's process is frozen.
      const isPortClosed = (await tryConnect(address)) !== "";
      if (isPortClosed && !(await pingGateway(path.address, 0))) return "unreachable";
      const { requestDiagnosis } = await import("./calls.ts");
      return requestDiagnosis(network, address, path, mtu);
    },
  };
}

function serveDiagnoses({ network, paths, containerNetworks }: WatchPathsOptions): void {
  let served = 0;
  network.serve(PROTOCOLS.paths.name, (connection, peer) => {
    if (served >= PATH_DIAGNOSES_SERVED_MAX) {
      connection.destroy();
      return;
    }
    const requirePath = async (networkId: string): Promise<OverlayPath> => {
      const path = paths.find(peer?.nodeId ?? "", networkId);
      if (path === undefined) throw new NodeError("unavailable", "it does not use this path");
      await requireNetwork(containerNetworks, path);
      return path;
    };
    served += 1;
    import("./calls.ts")
      .then(({ serveDiagnosis }) => serveDiagnosis(connection, network, requirePath))
      .finally(() => (served -= 1))
      .catch(() => connection.destroy());
  });
}
