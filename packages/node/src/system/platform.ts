import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import {
  availableParallelism,
  cpus,
  freemem,
  loadavg,
  machine,
  platform,
  release,
  totalmem,
  type,
} from "node:os";
import { memoryBytes } from "@waggle/relay/internal";
import { systemEntropy } from "@waggle/swarm-identity";
import type { Logger } from "../base/logger.ts";
import type { Machine, MachineLoad, Platform } from "../base/platform.ts";
import { systemClock } from "./clock.ts";
import { createSpaceMeter } from "./disk-space.ts";
import { systemDisk } from "./disk.ts";
import { systemExecutors } from "./executors.ts";
import { systemHostNetwork } from "./host-network.ts";
import { systemNetwork } from "./network.ts";
import { MachineTenancy } from "./predecessor/tenancy.ts";
import { systemWeb } from "./web.ts";

/** Timeout for measuring free disk space. After it, the node reports its load without the disk. */
const LOAD_DISK_WAIT_MS = 200;

/** How long a node caches its load measurement. */
const LOAD_SAMPLE_MS = 1_000;

const ANSWER_TIMEOUT_MS = 2_000;

/**
 * Whether systemd stops the node because it shuts the machine down. The tasks then end too. If
 * systemd does not answer, logs why and returns false.
 */
export async function isMachineStopping(env: NodeJS.ProcessEnv, logger?: Logger): Promise<boolean> {
  if (env["INVOCATION_ID"] === undefined) return false;
  try {
    return (await readSystemState(env)) === "stopping";
  } catch (error) {
    logger?.warn("cannot tell whether the machine shuts down; assuming that it does not", {
      error,
    });
    return false;
  }
}

function readSystemState(env: NodeJS.ProcessEnv): Promise<string> {
  const options = { env, timeout: ANSWER_TIMEOUT_MS };
  return new Promise((resolve, reject) => {
    execFile("systemctl", ["is-system-running"], options, (error: Error | null, state) => {
      // The exit code is 0 only for the state `running`.
      if (error === null || state !== "") resolve(state.trim());
      else reject(error);
    });
  });
}

/** Returns a function that measures the load since its last call. Nothing runs between calls. */
function createLoadMeter(): Machine["load"] {
  const measureSpace = createSpaceMeter(LOAD_DISK_WAIT_MS);
  let times = { idle: 0, total: 0 };
  let last: { readonly atMs: number; readonly load: Promise<MachineLoad> } | undefined;
  const measure = async (folders: readonly string[]): Promise<MachineLoad> => {
    const before = times;
    times = await processorTimes();
    const busy = 1 - (times.idle - before.idle) / (times.total - before.total);
    return {
      CPU: Math.min(1, Math.max(0, busy || 0)),
      Load1: loadavg()[0] ?? 0,
      MemoryUsedBytes: totalmem() - freemem(),
      MemoryTotalBytes: totalmem(),
      Disk: await measureSpace(folders),
    };
  };
  return (folders = []) => {
    const atMs = performance.now();
    if (last === undefined || atMs - last.atMs >= LOAD_SAMPLE_MS) {
      last = { atMs, load: measure(folders) };
    }
    return last.load;
  };
}

/**
 * Reads the cumulative CPU times. Prefers `/proc/stat`, because on Linux `cpus()` blocks while it
 * reads each core's frequency.
 */
async function processorTimes(): Promise<{ readonly idle: number; readonly total: number }> {
  const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
  const line = /^cpu +(.+)/.exec(await readFile("/proc/stat", "latin1").catch(() => ""))?.[1];
  if (line !== undefined) {
    // user, nice, system, idle, iowait, irq, softirq, steal
    const fields = line.split(" ").slice(0, 8).map(Number);
    return { idle: sum(fields.slice(3, 5)), total: sum(fields) };
  }
  const all = cpus().map(({ times }) => times);
  return {
    idle: sum(all.map(({ idle }) => idle)),
    total: sum(all.flatMap((times) => Object.values(times))),
  };
}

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
    usableMemoryBytes: memoryBytes,
    isStopping: (logger) => isMachineStopping(process.env, logger),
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
