import { availableParallelism, machine, platform, totalmem } from "node:os";
import { CLIENT_ADDRESS_LABEL } from "@waggle/swarm-state";
import type { GenericResource, Labels, NodeDescription } from "@waggle/swarm-state";
import { PROTOCOLS } from "../peer/network/protocols.ts";

const NANO_CPUS_PER_CPU = 1e9;

export interface NodeFacts {
  readonly version: string;
  readonly hostname: string;
  /** The node's advertised address, as `host:port`. */
  readonly address: string;
  /** Network drivers that the node supports. */
  readonly networks: readonly string[];
  readonly wireGuardKey?: string | undefined;
  /** The port of the node's relay; 0 while it does not run. Absent: the node cannot relay. */
  readonly relayPort?: number | undefined;
  readonly genericResources: readonly GenericResource[];
  /** For constraints such as `engine.labels.disk==ssd`. */
  readonly labels: Labels;
}

/** The description that this node sends to the managers. The agent adds that of its executors. */
export function describeNode({
  version,
  hostname,
  address,
  networks,
  wireGuardKey,
  relayPort,
  genericResources: generic,
  labels,
}: NodeFacts): NodeDescription {
  return {
    hostname,
    platform: { os: platform(), architecture: machine() },
    resources: {
      nanoCpus: availableParallelism() * NANO_CPUS_PER_CPU,
      memoryBytes: totalmem(),
      ...(generic.length === 0 ? {} : { generic }),
    },
    engine: {
      version,
      labels,
      executors: ["process"],
      networks,
      wireGuardKey,
      features: [
        PROTOCOLS.taskAccess.name,
        ...(networks.some((name) => name.startsWith("overlay")) ? [CLIENT_ADDRESS_LABEL] : []),
      ],
      ...(relayPort === undefined ? {} : { relay: { port: relayPort } }),
    },
    address,
  };
}
