import { setTimeout as sleep } from "node:timers/promises";
import type { HostSwarm, Machine } from "@waggle/local-swarm/testing";
import type { Random } from "@waggle/simkit";
import { IMAGE } from "./databases.ts";

/** Makes more events than a queue of the kernel holds, which is 16,384 by default. */
const FLOOD = `mkdir -p /data/flood; cd /data/flood; seq 9000 | xargs touch; seq 9000 | xargs rm`;

/**
 * Kills and restarts nodes, and makes the watches of volumes lose events, until `signal` aborts.
 * Resolves to a summary.
 */
export async function injectFaults(
  swarm: HostSwarm,
  random: Random,
  signal: AbortSignal,
): Promise<string> {
  const counts = { restarts: 0, floods: 0 };
  for (;;) {
    await Promise.allSettled([sleep(random.pick([15_000, 25_000, 35_000]), null, { signal })]);
    if (signal.aborted) return `faults: ${counts.restarts} restarts, ${counts.floods} overflows`;
    const machine = random.pick(swarm.machines);
    if (random.chance(0.6)) counts.floods += await flood(machine);
    else {
      machine.node.signal("SIGKILL");
      await machine.node.exited();
      await machine.node.start();
      counts.restarts++;
    }
  }
}

/** Resolves to the number of containers that have run the flood. A paused one refuses it. */
async function flood({ host }: Machine): Promise<number> {
  const ids = (await host.docker(["ps", "--quiet", `--filter=ancestor=${IMAGE}`])).match(/\w+/g);
  const floods = ids?.map((id) => host.docker(["exec", id, "sh", "-ec", FLOOD])) ?? [];
  return (await Promise.allSettled(floods)).filter(({ status }) => status === "fulfilled").length;
}
