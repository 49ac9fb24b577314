import { readFileSync } from "node:fs";
import { availableParallelism, machine, platform, release, totalmem, type } from "node:os";
import type { SystemInfo, SystemPort } from "@waggle/engine-api";
import type { Labels } from "@waggle/swarm-state";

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
  readonly version: string;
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
      version: options.version,
      rootDirectory: options.dataDirectory,
      labels: options.labels,
      tasks: options.tasks(),
      runtimeVersion: `node ${process.version}`,
      buildTime: "",
      gitCommit: "",
    }),
  };
}
