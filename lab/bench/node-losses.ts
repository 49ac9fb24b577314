import { type LocalNode, startSwarm, type TestSwarm, waitUntil } from "@waggle/local-swarm/testing";
import { type PartOptions, type Report, row, seconds, summary } from "./figures.ts";

const REPLICAS = 6;

/** Measures how fast a swarm of three managers and two workers reacts when nodes fail. */
export async function measureNodeLosses({ rounds, say }: PartOptions): Promise<Report> {
  const measure = async (
    name: string,
    run: (round: number) => Promise<number>,
  ): Promise<number[]> => {
    const times: number[] = [];
    for (let round = 1; round <= rounds; round += 1) {
      const tookMs = await run(round);
      times.push(tookMs);
      say(`${name}, round ${round}: ${seconds(tookMs)}`);
    }
    return times;
  };
  say("starting three managers and two workers");
  await using swarm = await startSwarm({ managers: 3, workers: 2, logLevel: "warn" });
  const service = await swarm.createService("bench", REPLICAS);
  await swarm.running(service, REPLICAS);
  const leader = await measure("leader killed → next write accepted", (round) =>
    leaderKilled(swarm, service, round),
  );
  const stopped = await measure("leader stopped gracefully → next write accepted", () =>
    leaderStopped(swarm, service),
  );
  const worker = await measure("worker killed → all replicas running", () =>
    workerKilled(swarm, service),
  );
  return {
    rows: [
      row("leader killed → next write accepted", leader),
      row("leader stopped gracefully → next write", stopped),
      row("worker killed → all replicas running", worker),
    ],
    json: {
      leaderKilledToNextWriteMs: { ...summary(leader), all: leader },
      leaderStoppedToNextWriteMs: { ...summary(stopped), all: stopped },
      workerKilledToAllRunningMs: { ...summary(worker), all: worker },
    },
  };
}

/** Time from `kill -9` of the leader until another manager accepts a write. */
async function leaderKilled(swarm: TestSwarm, service: string, round: number): Promise<number> {
  const leader = await swarm.leader();
  const other = swarm.managers.find((manager) => manager !== leader)!;
  const startedAt = performance.now();
  leader.signal("SIGKILL");
  await waitUntil("a write to be accepted", () => write(other, service, `kill-${round}`));
  const tookMs = performance.now() - startedAt;
  await leader.exited();
  await bringBack(swarm, leader, service);
  return tookMs;
}

/**
 * Sends SIGTERM to the leader, and writes through another manager until the leader's process has
 * ended. Returns the duration of the slowest write, including its retries. The first write starts
 * with the signal.
 */
async function leaderStopped(swarm: TestSwarm, service: string): Promise<number> {
  const leader = await swarm.leader();
  const other = swarm.managers.find((manager) => manager !== leader)!;
  const exited = leader.exited();
  leader.signal("SIGTERM");
  let longestMs = 0;
  for (let count = 0; leader.pid !== undefined; count += 1) {
    const startedAt = performance.now();
    await waitUntil("a write to be accepted", () => write(other, service, `stop-${count}`));
    longestMs = Math.max(longestMs, performance.now() - startedAt);
  }
  await exited;
  await bringBack(swarm, leader, service);
  return longestMs;
}

async function write(manager: LocalNode, service: string, mark: string): Promise<true> {
  await manager.client.services.update(service, (spec) => ({ ...spec, Labels: { mark } }));
  return true;
}

/** Time from `kill -9` of a worker until all replicas run again. */
async function workerKilled(swarm: TestSwarm, service: string): Promise<number> {
  const tasks = await swarm.running(service, REPLICAS);
  const ids = await Promise.all(swarm.workers.map((worker) => swarm.nodeIdOf(worker)));
  const busiest = [0, 1].sort(
    (a, b) =>
      tasks.filter((task) => task.NodeID === ids[b]).length -
      tasks.filter((task) => task.NodeID === ids[a]).length,
  )[0]!;
  const worker = swarm.workers[busiest]!;
  const lost = tasks.filter((task) => task.NodeID === ids[busiest]);
  if (lost.length === 0) throw new Error("the killed worker had no task: nothing to measure");
  const startedAt = performance.now();
  worker.signal("SIGKILL");
  await waitUntil("all replicas to run elsewhere", async () => {
    const now = (await swarm.tasks(service)).filter(
      (task) => task.DesiredState === "running" && task.Status.State === "running",
    );
    const replaced = now.every((task) => task.NodeID !== ids[busiest]);
    return replaced && now.length === REPLICAS ? true : undefined;
  });
  const tookMs = performance.now() - startedAt;
  await worker.exited();
  await bringBack(swarm, worker, service);
  return tookMs;
}

async function bringBack(swarm: TestSwarm, node: LocalNode, service: string): Promise<void> {
  await node.start();
  const id = await swarm.nodeIdOf(node);
  await waitUntil(`${node.name} to be ready again`, async () =>
    (await swarm.listNodes()).some((found) => found.ID === id && found.Status.State === "ready")
      ? true
      : undefined,
  );
  await swarm.running(service, REPLICAS);
  // After a kill, the replicas are unevenly distributed. This distributes them again, so that each
  // round starts the same.
  await swarm.updateService(service, (spec) => ({
    ...spec,
    TaskTemplate: { ...spec.TaskTemplate, ForceUpdate: (spec.TaskTemplate.ForceUpdate ?? 0) + 1 },
    UpdateConfig: { Parallelism: 0 },
  }));
  await waitUntil("the replicas to be distributed again", async () =>
    (await swarm.service(service)).UpdateStatus?.State === "completed" ? true : undefined,
  );
  await swarm.running(service, REPLICAS);
}
