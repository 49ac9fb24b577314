import { readFileSync } from "node:fs";
import { availableParallelism, machine, platform, release, totalmem, type } from "node:os";
import type { SystemInfo, SystemPort } from "@waggle/engine-api";
import { CLIENT_ADDRESS_LABEL } from "@waggle/swarm-state";
import type { GenericResource, Labels, NodeDescription } from "@waggle/swarm-state";
import { PROTOCOLS } from "../peer/network/protocols.ts";
import { VERSION } from "../../../../apps/swarm-node/src/version.ts";

const NANO_CPUS_PER_CPU = 1e9;

/** The name of the distribution if known, otherwise that of the operating system. */
function operatingSystemName(): string {
  try {
    const text = readFileSync("/etc/os-release", "utf8");
    return /^PRETTY_NAME="?([^"\n]+)"?$/m.exec(text)?.[1] ?? type();
  } catch {
    return type();
  }
}

export interface SystemPortOptions {
  readonly hostname: string;
  readonly dataDirectory: string;
  readonly labels: Labels;
  readonly tasks: () => SystemInfo["tasks"];
}

/** Information about this machine for the Engine API. */
export function createSystemPort(options: SystemPortOptions): SystemPort {
  // Read once: each response has some of it in its headers, and the system calls are slow.
  const machineFacts = {
    operatingSystem: operatingSystemName(),
    osType: platform(),
    architecture: machine(),
    kernelVersion: release(),
    cpus: availableParallelism(),
    memoryBytes: totalmem(),
  };
  return {
    info: () => ({
      ...machineFacts,
      hostname: options.hostname,
      version: VERSION,
      rootDirectory: options.dataDirectory,
      labels: options.labels,
      tasks: options.tasks(),
      runtimeVersion: `node ${process.version}`,
      buildTime: "",
      gitCommit: "",
    }),
  };
}

export interface NodeFacts {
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
      version: VERSION,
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
