import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { findLeftovers, readTraces } from "@waggle/local-swarm/testing";
import { readProc } from "../support/processes.ts";
import type { Machine } from "./machine.ts";

/** What belongs to a host with an Engine, also if it has never had a node. */
const ENGINE_PROGRAMS = ["dockerd\n", "containerd\n"];

/**
 * Records what is on a host before its node starts. Resolves to a function that lists what has been
 * added since: containers, networks, devices, rules, processes, and the files of tasks.
 */
export async function recordHost(machine: Machine): Promise<() => Promise<string[]>> {
  // iptables creates this chain at its first use and keeps it, so the fault `firewall` would leave
  // it.
  for (const program of ["iptables", "ip6tables"]) {
    await machine.host.run([program, "-w", "-P", "INPUT", "ACCEPT"]);
  }
  const before = await readTraces(machine);
  return async () => {
    const { host, node } = machine;
    const traces = await findLeftovers(machine, before);
    const processes = (await host.processes())
      .filter((pid) => pid !== node.pid && !ENGINE_PROGRAMS.includes(readProc(pid, "comm")))
      .map((pid) => `process ${readProc(pid, "cmdline").replaceAll("\0", " ")}`);
    // The users of services outlive their tasks.
    const folders = (await listFolder(join(node.dataDirectory, "processes"))).filter(
      (line) => !line.endsWith("/users.d"),
    );
    const files = (await machine.filesInMemory()).map((path) => `file ${path}`);
    return [...traces, ...processes, ...folders, ...files].map(
      (line) => `${machine.name}: ${line.trim()}`,
    );
  };
}

/** All hosts share the folder of named network namespaces. */
export async function findNamespaces(taskIds: ReadonlySet<string>): Promise<string[]> {
  return (await listFolder("/var/run/netns")).filter((line) =>
    taskIds.has(line.split("-").at(-1)!),
  );
}

async function listFolder(path: string): Promise<string[]> {
  return (await readdir(path).catch(() => [])).map((name) => `file ${join(path, name)}`);
}
