import { constants, readFile } from "node:fs/promises";
import type { ProcessFeature } from "@waggle/swarm-state";
import { isAccessible } from "../internal/system.ts";
import { resolveCommand } from "./command.ts";
import { HOSTNAME_FILE } from "./kernel-settings.ts";

/** Number of the capability that allows mounts. */
const CAP_SYS_ADMIN = 21n;

/** Finds what this node can do for processes, without starting a program. `path` has the format of `PATH`. */
export async function findFeatures(path: string): Promise<readonly ProcessFeature[]> {
  if (process.platform !== "linux") return ["process-files"];
  const has = (...programs: readonly string[]): Promise<boolean> =>
    Promise.all(programs.map((program) => resolveCommand(program, "/", path))).then(
      () => true,
      () => false,
    );
  const isRoot = process.getuid?.() === 0;
  const features: ProcessFeature[] = ["process-files", "process-oom-score"];
  if (await has("prlimit")) features.push("process-ulimits");
  if (isRoot && (await has("setpriv"))) features.push("process-privileges");
  if (isRoot && (await mayMount()) && (await has("unshare", "nsenter", "mount"))) {
    features.push("process-mounts");
    // The file is read-only in most containers.
    if (await isAccessible(HOSTNAME_FILE, constants.W_OK)) features.push("process-hostname");
  }
  return features;
}

/** Root in a container usually may not. */
async function mayMount(): Promise<boolean> {
  const status = await readFile("/proc/self/status", "utf8").catch(() => "");
  const capabilities = /^CapEff:\s*([\da-f]+)$/m.exec(status)?.[1] ?? "0";
  return ((BigInt(`0x${capabilities}`) >> CAP_SYS_ADMIN) & 1n) === 1n;
}
