import type { HostNetworkObstacle, OverlayNetwork } from "../types.ts";
import type { HostConfig } from "./config.ts";
import { sendsEncrypted } from "./encryption.ts";

/** Commands for one member or virtual IP, and removals. The networks work without them. */
const MINOR = /^(neigh |fdb |link del |addr del |addr add \S+\/32 )/;

/** Says that this host cannot isolate its networks, if any of them asks for that. */
export function isolationObstacles(
  networks: ReadonlyMap<string, OverlayNetwork>,
  { cannotIsolate = false }: HostConfig,
): HostNetworkObstacle[] {
  if (!cannotIsolate || !networks.values().some(({ isolated }) => isolated === true)) return [];
  const message =
    "nftables cannot filter bridges, so containers and processes on this host reach each other without a common network. Use a kernel with CONFIG_NF_TABLES_BRIDGE";
  return [{ kind: "program", id: "nf_tables_bridge", message }];
}

/** Finds out what does not work after these commands failed: single networks, or the whole host. */
export function obstaclesOf(
  failures: readonly string[],
  networks: ReadonlyMap<string, OverlayNetwork>,
  { devicePrefix }: HostConfig,
): HostNetworkObstacle[] {
  const device = new RegExp(`^(?:link|addr|/proc/sys)[^]*?[ /]${devicePrefix}([xy]?)-(\\d+)\\b`);
  const concerns = (failure: string): ((network: OverlayNetwork) => boolean) | undefined => {
    if (failure.startsWith("WireGuard")) return sendsEncrypted;
    if (failure.startsWith("ip6tables")) return ({ ipv6Subnet }) => ipv6Subnet !== undefined;
    const [, kind, id] = device.exec(failure) ?? [];
    if (id === undefined) return undefined;
    // A network does not need its second tunnel until it sends through it.
    return (network) => network.vxlanId === Number(id) && (kind !== "y" || sendsEncrypted(network));
  };
  // The first failure of a network is the cause of its others.
  const obstacles = new Map<string, HostNetworkObstacle>();
  for (const message of failures.filter((failure) => !MINOR.test(failure))) {
    const isConcerned = concerns(message);
    if (isConcerned === undefined) return [{ kind: "host", message }];
    for (const network of networks.values()) {
      const { id } = network;
      if (isConcerned(network) && !obstacles.has(id)) {
        obstacles.set(id, { kind: "network", id, message });
      }
    }
  }
  return [...obstacles.values()];
}
