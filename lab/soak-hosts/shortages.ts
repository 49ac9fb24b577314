import type { Fault, Scene } from "./scene.ts";
import { SMALL_HOSTS } from "./swarm.ts";

const SLICE_MS = 50;
/** Starts processes of 16 MB until the kernel kills one. So the node and the relay are larger than each of them. */
const EAT = `trap 'exit 0' USR1
  for _ in $(seq 80); do (dd if=/dev/zero bs=16M count=1 || kill -USR1 $$) | sleep 60 & done; wait; exit 1`;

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
  const run = ["run", ...options, "waggle-test:1", "busybox", "sh", "-c", EAT];
  await machine.host.docker(run, { timeoutMs: 120_000 });
  await hold();
}

export const SHORTAGES: readonly Fault[] = [
  { name: "starve", play: starve },
  { name: "no-memory", hosts: Object.keys(SMALL_HOSTS), play: exhaustMemory },
];
