import { setTimeout as sleep } from "node:timers/promises";
import type { Machine } from "@waggle/local-swarm/testing";
import { median } from "../figures.ts";
import { stealCpu } from "./steal-cpu.ts";
import type { Steps } from "./steps.ts";
import type { CrowdedSwarm } from "./swarm.ts";

interface Failures {
  readonly swarm: CrowdedSwarm;
  readonly steps: Steps;
  readonly restSeconds: number;
  /** The share of the CPU time that is taken away from each failure to the end of its rest. */
  readonly stolenPercent: number;
}

export async function killLeader(failures: Failures): Promise<void> {
  const leader = await failures.swarm.leader();
  await recover(failures, "the leader is killed", () => kill(leader));
}

/** Kills the managers that run, and starts all again, `rounds` times. */
export async function restartManagers(failures: Failures, rounds: number): Promise<void> {
  const { swarm, steps, stolenPercent } = failures;
  const what = `all managers restart${stolenPercent > 0 ? ` with ${stolenPercent} % less CPU` : ""}`;
  for (let round = 1; round <= rounds; round += 1) {
    const name = rounds === 1 ? what : `${what} (${round})`;
    await recover(failures, name, async () => {
      await Promise.all(swarm.managers.filter(({ node }) => node.isRunning).map(kill));
      await Promise.all(swarm.managers.map(({ node }) => node.start()));
    });
    const kilobytes = (await swarm.sentInSessions()).bytes.map((bytes) => bytes / 1e3);
    const [usual, most] = [median(kilobytes), Math.max(...kilobytes)];
    const figure = `median ${usual.toFixed(1)} kB, at most ${most.toFixed(1)} kB`;
    steps.note(`${name}: sent in each new session`, figure);
  }
  await swarm.untilReady();
}

async function recover(failures: Failures, name: string, fail: () => Promise<void>): Promise<void> {
  const { swarm, steps, restSeconds, stolenPercent } = failures;
  let term = 0;
  await steps.run(name, async (reached) => {
    await using _stealing = stealCpu(swarm, stolenPercent);
    await fail();
    await swarm.leader();
    reached("a manager leads");
    term = await swarm.term();
    await swarm.untilConnected();
    reached("all have a session");
    // A wrong verdict may come later.
    await sleep(restSeconds * 1_000);
  });
  steps.note(`${name}: further elections`, String((await swarm.term()) - term));
}

async function kill({ node }: Machine): Promise<void> {
  const exited = node.exited();
  node.signal("SIGKILL");
  await exited;
}
