import { readFileSync } from "node:fs";
import { availableParallelism, machine, platform, release, totalmem, type } from "node:os";
import { systemEntropy } from "@waggle/swarm-identity";
import type { Platform } from "../base/platform.ts";
import { systemClock } from "./clock.ts";
import { systemDisk } from "./disk.ts";
import { systemExecutors } from "./executors.ts";
import { systemHostNetwork } from "./host-network.ts";
import { createLoadMeter } from "./machine-load.ts";
import { isMachineStopping } from "./machine-state.ts";
import { systemNetwork } from "./network.ts";
import { MachineTenancy } from "./predecessor/tenancy.ts";
import { systemWeb } from "./web.ts";

let operatingSystem: string | undefined;

/** The machine on which this process runs. */
export const systemPlatform: Platform = {
  clock: systemClock,
  random: { ...systemEntropy, next: Math.random },
  disk: systemDisk,
  network: systemNetwork,
  executors: systemExecutors,
  hostNetwork: systemHostNetwork,
  machine: {
    facts: () => ({
      operatingSystem: (operatingSystem ??= operatingSystemName()),
      osType: platform(),
      architecture: machine(),
      kernelVersion: release(),
      cpus: availableParallelism(),
      memoryBytes: totalmem(),
    }),
    load: createLoadMeter(),
    isStopping: () => isMachineStopping(process.env),
    openTenancy: (context) => MachineTenancy.open(context),
  },
  web: systemWeb,
  load: (code) => code,
};

/** The name of the distribution if known, otherwise that of the operating system. */
function operatingSystemName(): string {
  try {
    const text = readFileSync("/etc/os-release", "utf8");
    return /^PRETTY_NAME="?([^"\n]+)"?$/m.exec(text)?.[1] ?? type();
  } catch {
    return type();
  }
}
