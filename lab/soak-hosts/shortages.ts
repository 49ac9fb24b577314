import { scriptThatTakesAllMemory } from "@waggle/test-hosts";
import type { Fault, Scene } from "./scene.ts";
import { SMALL_HOSTS } from "./swarm.ts";

const SLICE_MS = 50;

/** The node gets only short slices of the CPU. */
async function starve({ swarm, machine, random, hold }: Scene): Promise<void> {
  const pauseMs = random.range(200, 1_500);
  const held = { isOver: false };
  const slices = async (): Promise<void> => {
    while (!held.isOver) {
      machine.node.signal("SIGSTOP");
      await swarm.run.sleep(pauseMs).finally(() => machine.node.signal("SIGCONT"));
      await swarm.run.sleep(SLICE_MS);
    }
  };
  await swarm.run.all([slices(), hold().finally(() => (held.isOver = true))]);
}

/** A container with the OOM score of a task takes all memory. The kernel may end any task, but not the node. */
async function exhaustMemory({ machine, hold }: Scene): Promise<void> {
  const options = ["--rm", "--network=none", "--oom-score-adj=500"];
  const eat = ["busybox", "sh", "-c", scriptThatTakesAllMemory(0)];
  await machine.host.docker(["run", ...options, "waggle-test:1", ...eat], { timeoutMs: 120_000 });
  await hold();
}

export const SHORTAGES: readonly Fault[] = [
  { name: "starve", play: starve },
  { name: "no-memory", hosts: Object.keys(SMALL_HOSTS), play: exhaustMemory },
];
