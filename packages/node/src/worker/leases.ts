import type { Agent, Executor } from "@waggle/swarm-agent";
import { withDeadline } from "@waggle/swarm-state/internal";
import { withUnrefTimers } from "../base/clock.ts";
import type { NodeContext } from "../base/context.ts";
import { readLeases } from "../protocols/leases/lease-file.ts";
import { LEASE_CALL_TIMEOUT_MS } from "../protocols/leases/limits.ts";
import { NodeLeases, type NodeLeasesOptions } from "../protocols/leases/node-leases.ts";

/** Connects the leases of volumes to an agent that has started, if the platform has fences. */
export async function openLeases(
  context: NodeContext & Pick<NodeLeasesOptions, "network" | "ownsOverlay">,
  agent: Agent,
  executors: readonly Executor[],
): Promise<NodeLeases | undefined> {
  const { clock, hostNetwork } = context.platform;
  const { fences } = hostNetwork;
  if (fences === undefined) return undefined;
  const listRunning = async (signal: AbortSignal): Promise<string[]> => {
    const lists = executors.map(async (each) => (await each.runningContainers?.({ signal })) ?? []);
    return (await Promise.all(lists)).flat().flatMap(({ taskId }) => taskId ?? []);
  };
  const tasks = {
    tasks: agent.tasks.bind(agent),
    unfinishedTasks: agent.unfinishedTasks.bind(agent),
    interruptTask: agent.interruptTask.bind(agent),
    listRunning: () => withDeadline(withUnrefTimers(clock), LEASE_CALL_TIMEOUT_MS, listRunning),
  };
  const onChange = (): void => agent.refreshDescription();
  return new NodeLeases({ ...context, fences, tasks, onChange }, await readLeases(context));
}
