import type { NodeDescription, RoutePorts } from "@waggle/swarm-state";
import {
  CLIENT_ADDRESS_LABEL,
  ENCRYPTION_STAGES_FEATURE,
  UNREAD_FEATURES,
  VOLUME_LEASES_FEATURE,
} from "@waggle/swarm-state/internal";
import type { NodeContext } from "../base/context.ts";
import { PEER_VERSION } from "../base/oldest-peer.ts";

const NANO_CPUS_PER_CPU = 1e9;

export interface NodeFacts {
  /** The node's advertised address, as `host:port`. */
  readonly address: string;
  /** Network drivers that the node supports. */
  readonly networks: readonly string[];
  readonly wireGuardKey?: string | undefined;
  /** The port of the node's relay; 0 while it does not run. Absent: the node cannot relay. */
  readonly relayPort?: number | undefined;
  readonly routePorts?: RoutePorts | undefined;
}

/** The description that this node sends to the managers. The agent adds that of its executors. */
export function describeNode(
  {
    hostname,
    program: { version },
    platform,
    genericResources: generic = [],
    labels = {},
  }: Pick<NodeContext, "hostname" | "program" | "platform" | "genericResources" | "labels">,
  { address, networks, wireGuardKey, relayPort, routePorts }: NodeFacts,
): NodeDescription {
  const { osType, architecture, cpus, memoryBytes } = platform.machine.facts();
  const hasOverlay = networks.some((name) => name.startsWith("overlay"));
  return {
    hostname,
    platform: { os: osType, architecture },
    resources: {
      nanoCpus: cpus * NANO_CPUS_PER_CPU,
      memoryBytes,
      ...(generic.length === 0 ? {} : { generic }),
    },
    engine: {
      version,
      labels,
      executors: ["process"],
      networks,
      wireGuardKey,
      features: [
        ...UNREAD_FEATURES.always,
        ...(hasOverlay ? [CLIENT_ADDRESS_LABEL, ENCRYPTION_STAGES_FEATURE] : []),
        ...(hasOverlay && platform.hostNetwork.fences ? [VOLUME_LEASES_FEATURE] : []),
      ],
      ...(relayPort === undefined ? {} : { relay: { port: relayPort } }),
    },
    address,
    version,
    peerVersion: PEER_VERSION,
    routePorts,
  };
}
