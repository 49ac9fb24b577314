import { scriptThatTakesAllMemory } from "@waggle/test-hosts";
import { checkSwarm } from "./checks.ts";
import { findReplicas } from "./replicas.ts";
import { refuse } from "./run.ts";
import type { Fault, Scene } from "./scene.ts";
import { SMALL_HOSTS } from "./swarm.ts";

const SLICE_MS = 50;
const SUDDEN_SHORTAGE_MS = 25_000;

/** The node gets only short slices of the CPU. */
async function starve({ swarm, machine, hold }: Scene, pauseMs: number): Promise<void> {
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

/** Any share of the nodes suddenly answers seconds late. No task may move. */
async function starveMany(scene: Scene): Promise<void> {
  const { swarm, users, random } = scene;
  const slow = random.shuffle(swarm.machines).slice(random.integer(swarm.machines.length));
  const before = findReplicas();
  const hold = (): Promise<void> => swarm.run.sleep(SUDDEN_SHORTAGE_MS);
  swarm.run.say(`    slow: ${slow.map(({ name }) => name).join(", ")}`);
  await swarm.run.all(
    slow.map((machine) => starve({ ...scene, machine, hold }, random.range(3_000, 7_000))),
  );
  await checkSwarm(swarm, users);
  const pids = new Set(findReplicas().map(({ pid }) => pid));
  const ended = before.filter(({ pid }) => !pids.has(pid));
  refuse(
    ended.map(({ taskId, hostName }) => `the healthy task ${taskId} on ${hostName} has ended`),
  );
}

/**
 * A container with the OOM score of a task takes all memory. The kernel may end any task, but not
 * the node.
 */
async function exhaustMemory({ machine, hold }: Scene): Promise<void> {
  const options = ["--rm", "--network=none", "--oom-score-adj=500"];
  const eat = ["busybox", "sh", "-c", scriptThatTakesAllMemory(0)];
  await machine.host.docker(["run", ...options, "waggle-test:1", ...eat], { timeoutMs: 120_000 });
  await hold();
}

export const SHORTAGES: readonly Fault[] = [
  { name: "starve", play: (scene) => starve(scene, scene.random.range(200, 1_500)) },
  { name: "shortage", hasOwnRound: true, target: "some nodes", play: starveMany },
  { name: "no-memory", hosts: Object.keys(SMALL_HOSTS), play: exhaustMemory },
];
