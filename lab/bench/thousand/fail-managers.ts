import { setTimeout as sleep } from "node:timers/promises";
import type { Machine } from "@waggle/local-swarm/testing";
import { seconds } from "../figures.ts";
import type { WatchedSwarm } from "../workers/watched-swarm.ts";

/**
 * Kills the leader. When the swarm has recovered, it kills the other managers too, and starts all
 * again.
 */
export async function failManagers(
  swarm: WatchedSwarm,
  restSeconds: number,
  note: (what: string, figure: string) => void,
): Promise<void> {
  const step = async (name: string, fail: () => Promise<void>): Promise<void> => {
    const startedMs = performance.now();
    await fail();
    await swarm.leader();
    note(`${name}: a manager leads`, seconds(performance.now() - startedMs));
    await swarm.untilConnected();
    note(`${name}: all have a session`, seconds(performance.now() - startedMs));
    // A wrong verdict may come later.
    await sleep(restSeconds * 1_000);
    note(`${name}: healthy tasks replaced so far`, String(await swarm.replacedOnLiving()));
  };

  const leader = await swarm.leader();
  await step("the leader is killed", () => kill(leader));
  await step("all managers restart", async () => {
    await Promise.all(swarm.managers.filter((each) => each !== leader).map(kill));
    await Promise.all(swarm.managers.map(({ node }) => node.start()));
  });
  await swarm.untilReady();
}

async function kill({ node }: Machine): Promise<void> {
  const exited = node.exited();
  node.signal("SIGKILL");
  await exited;
}
