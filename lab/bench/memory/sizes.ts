import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { type Machine, waitUntil } from "@waggle/local-swarm/testing";
import type { Host } from "@waggle/test-hosts";
import { readProc, residentKib } from "../../support/processes.ts";

/** Megabytes by the name of the process. */
export type Sizes = Record<string, number>;

interface NamedProcess {
  readonly host: Host;
  readonly pid: number;
  readonly name: string;
  /** A shell or another program that the node keeps open. */
  readonly isHelper: boolean;
}

/** Returns a command whose processes can report their live heap in the folder of the host. */
export function withLiveHeap(program: readonly string[], host: Host): readonly string[] {
  const script = new URL("live-heap.mjs", import.meta.url).href;
  const options = `--expose-gc --import=${script} ${process.env["NODE_OPTIONS"] ?? ""}`;
  return ["env", `NODE_OPTIONS=${options}`, `LIVE_HEAP_FOLDER=${host.directory}`, ...program];
}

export async function residentSizes(machines: readonly Machine[]): Promise<Sizes> {
  const sizes: Sizes = {};
  for (const { pid, name } of await processesOf(machines)) {
    sizes[name] = ((residentKib(pid) ?? 0) * 1024) / 1e6 + (sizes[name] ?? 0);
  }
  return sizes;
}

/** The heap and the buffers that remain after a full garbage collection. */
export async function liveSizes(machines: readonly Machine[]): Promise<Sizes> {
  const sizes: Sizes = {};
  for (const { host, pid, name, isHelper } of await processesOf(machines)) {
    if (isHelper) continue;
    const file = join(host.directory, String(pid));
    process.kill(pid, "SIGUSR2");
    const read = (): number | undefined => Number(readFileSync(file, "utf8")) || undefined;
    sizes[name] = (await waitUntil(`the heap of the ${name}`, read)) / 1e6 + (sizes[name] ?? 0);
    rmSync(file);
  }
  return sizes;
}

/** All processes on the hosts, except for tasks. */
async function processesOf(machines: readonly Machine[]): Promise<NamedProcess[]> {
  const found: NamedProcess[] = [];
  for (const { host, node } of machines) {
    if (node.pid === undefined) throw new Error(`the ${node.name} has ended`);
    found.push({ host, pid: node.pid, name: node.name, isHelper: false });
    for (const pid of await host.processes()) {
      if (pid === node.pid || readProc(pid, "environ").includes("WAGGLE_TASK_")) continue;
      const isHelper = !readProc(pid, "cmdline").includes("relay.js");
      found.push({ host, pid, name: `${node.name}'s ${isHelper ? "helpers" : "relay"}`, isHelper });
    }
  }
  return found;
}
