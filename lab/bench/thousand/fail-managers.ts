import { setTimeout as sleep } from "node:timers/promises";
import type { Machine } from "@waggle/local-swarm/testing";
import { median } from "../figures.ts";
import type { Steps } from "./steps.ts";
import type { CrowdedSwarm } from "./swarm.ts";

/**
 * Kills the leader. When the swarm has recovered, it kills the other managers too, and starts all
 * again. It repeats that restart `rounds` times in all.
 */
export async function failManagers(
  swarm: CrowdedSwarm,
  steps: Steps,
  { restSeconds, rounds }: { readonly restSeconds: number; readonly rounds: number },
): Promise<void> {
  const step = async (name: string, fail: () => Promise<void>): Promise<void> => {
    let term = 0;
    await steps.run(name, async (reached) => {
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
  };

  const leader = await swarm.leader();
  await step("the leader is killed", () => kill(leader));
  for (let round = 1; round <= rounds; round += 1) {
    const name = rounds === 1 ? "all managers restart" : `all managers restart (${round})`;
    await step(name, async () => {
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

async function kill({ node }: Machine): Promise<void> {
  const exited = node.exited();
  node.signal("SIGKILL");
  await exited;
}
