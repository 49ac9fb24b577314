import type { Machine } from "@waggle/local-swarm/testing";
import { allPids, residentKib, statusOf } from "../../support/processes.ts";
import type { CrowdedSwarm } from "./swarm.ts";

/** The cost of one node, as an average over its kind. */
export interface Cost {
  readonly cpuMs: number;
  readonly elapsedMs: number;
  /** Resident at the end. */
  readonly megabytes: number;
}

export type Costs = Readonly<Record<string, Cost>>;

/** The function returns the costs since this call. A node that has restarted counts from then. */
export function watchCosts(swarm: CrowdedSwarm): () => Costs {
  const startedMs = performance.now();
  const before = new Map(
    Object.values(usageOf(swarm)).flatMap(({ each }) => each.map(({ pid, cpuMs }) => [pid, cpuMs])),
  );
  return () => {
    const costs = Object.entries(usageOf(swarm)).map(([who, { each, nodes }]): [string, Cost] => [
      who,
      {
        cpuMs: sum(each.map(({ pid, cpuMs }) => cpuMs - (before.get(pid) ?? 0))) / nodes,
        elapsedMs: performance.now() - startedMs,
        megabytes: (sum(each.map(({ kibibytes }) => kibibytes)) * 1_024) / 1e6 / nodes,
      },
    ]);
    return Object.fromEntries(costs);
  };
}

export function describeCost({ cpuMs, elapsedMs, megabytes }: Cost): string {
  const percent = (100 * cpuMs) / elapsedMs;
  return `${cpuMs.toFixed(0)} ms of CPU, ${percent.toFixed(3)} % of a core, ${megabytes.toFixed(1)} MB`;
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

function usageOf({ crowds, managers, wholeHosts }: CrowdedSwarm) {
  const statuses = allPids().flatMap((pid) => statusOf(pid) ?? []);
  const ofCrowds = statuses.filter(({ pid }) => crowds.some(({ process }) => process.pid === pid));
  const treeOf = (root: number): typeof statuses =>
    statuses.flatMap((each) => {
      if (each.pid === root) return [each];
      return each.parent === root ? treeOf(each.pid) : [];
    });
  // A node with its relay and the programs that it has started. Containers belong to the Engine.
  const ofMachine = ({ node }: Machine) => {
    const tree = treeOf(node.pid!);
    return {
      pid: node.pid!,
      cpuMs: sum(tree.map(({ cpuMs, childrenCpuMs }) => cpuMs + childrenCpuMs)),
      kibibytes: sum(tree.map(({ pid }) => residentKib(pid) ?? 0)),
    };
  };
  const ofMachines = (all: readonly Machine[]) => ({ each: all.map(ofMachine), nodes: all.length });
  return {
    "each worker": {
      each: ofCrowds.map(({ pid, cpuMs }) => ({ pid, cpuMs, kibibytes: residentKib(pid) ?? 0 })),
      nodes: sum(crowds.map(({ nodes }) => nodes.length)),
    },
    "each manager": ofMachines(managers),
    ...(wholeHosts.length > 0 && { "each whole host": ofMachines(wholeHosts) }),
  };
}
