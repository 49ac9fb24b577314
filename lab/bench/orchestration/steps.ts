import type { LocalNode } from "@waggle/local-swarm/testing";
import { statusOf } from "../../support/processes.ts";
import { longestPause } from "./managers.ts";

/** What one step of a benchmark cost. Times are in milliseconds. */
export interface StepCost {
  readonly elapsedMs: number;
  /** Longest pause of any manager's event loop, in CPU time. */
  readonly pauseMs: number;
  /** CPU time of all threads of each process. The leader is the first of the managers. */
  readonly cpuMs: { readonly managers: readonly number[]; readonly agents: number };
}

/** The processes of a step. */
export interface StepProcesses {
  readonly managers: readonly LocalNode[];
  readonly agentsPid: number;
}

export async function costOf(
  { managers, agentsPid }: StepProcesses,
  step: () => Promise<unknown>,
): Promise<StepCost> {
  const cpuMsOf = (pid: number): number => statusOf(pid)!.cpuMs;
  const pids = [agentsPid, ...managers.map(({ pid }) => pid!)];
  await Promise.all(managers.map(longestPause));
  const before = pids.map(cpuMsOf);
  const startedAtMs = performance.now();
  await step();
  const elapsedMs = performance.now() - startedAtMs;
  const [agents, ...others] = pids.map((pid, at) => cpuMsOf(pid) - before[at]!);
  const pauseMs = Math.max(...(await Promise.all(managers.map(longestPause))));
  return { elapsedMs, pauseMs, cpuMs: { managers: others, agents: agents! } };
}
