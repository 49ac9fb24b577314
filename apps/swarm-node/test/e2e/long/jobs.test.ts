// @module-tag docker
import type { TaskJson } from "@waggle/client";
import {
  createDocker,
  type Docker,
  lines,
  SLEEPER,
  startSwarm,
  type TestSwarm,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

let swarm: TestSwarm;
let docker: Docker;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 1, workers: 1 });
  const { socketPath } = swarm.managers[0]!;
  docker = createDocker({ directory: swarm.directory, socketPath });
});

afterAll(() => swarm.stop());

async function replicas(name: string): Promise<string> {
  return docker.run("service", "ls", "--filter", `name=${name}`, "--format", "{{.Replicas}}");
}

/**
 * Largest number of completed tasks that ran at the same time. Both times are from the leader's
 * clock.
 */
function concurrency(tasks: readonly TaskJson[]): number {
  const beginOf = (task: TaskJson): number => Date.parse(task.CreatedAt);
  const endOf = (task: TaskJson): number => Date.parse(task.UpdatedAt);
  const begins = tasks.map(beginOf);
  return Math.max(
    ...begins.map((at) => tasks.filter((task) => beginOf(task) <= at && endOf(task) > at).length),
  );
}

describe("jobs", () => {
  test("a replicated job runs some tasks at a time until all have completed, and again with --force", async () => {
    const created = await docker.run(
      ...["service", "create", "--name", "batch", "--mode", "replicated-job"],
      ...["--replicas", "5", "--max-concurrent", "2"],
      ...["process", "sh", "-c", "echo part {{.Task.Slot}}; sleep 0.2"],
    );
    expect(created).toMatch(/job complete/);
    expect(await replicas("batch")).toBe("0/2 (5/5 completed)\n");
    const id = lines(created)[0]!;
    const first = await swarm.tasks(id);
    expect(first.map((task) => `${task.Slot ?? 0} ${task.Status.State}`)).toEqual(
      [0, 1, 2, 3, 4].map((slot) => `${slot} complete`),
    );
    expect(concurrency(first)).toBe(2);
    const output = lines(await docker.run("service", "logs", "--raw", "batch")).sort();
    expect(output).toEqual([0, 1, 2, 3, 4].map((slot) => `part ${slot}`));

    expect(await docker.run("service", "update", "--label-add", "a=b", "batch")).toMatch(
      /job complete/,
    );
    expect(await swarm.tasks(id)).toHaveLength(5);
    expect(await docker.run("service", "update", "--force", "batch")).toMatch(/job complete/);
    expect(await swarm.tasks(id)).toHaveLength(10);
  });

  test("a global job completes on each node, also on one that was drained before", async () => {
    const worker = await swarm.nodeIdOf(swarm.workers[0]!);
    await docker.run("node", "update", "--availability", "drain", worker);
    const created = await docker.run(
      ...["service", "create", "--name", "everywhere", "--mode", "global-job", "process", "true"],
    );
    expect(created).toMatch(/job complete/);
    expect(await replicas("everywhere")).toBe("0/0 (1/1 completed)\n");
    await docker.run("node", "update", "--availability", "active", worker);
    await waitUntil(
      "the job to complete on the other node",
      async () => ((await replicas("everywhere")) === "0/0 (2/2 completed)\n" ? true : undefined),
      { describe: () => replicas("everywhere") },
    );
  });
});

describe("a rollback", () => {
  const status = () =>
    docker.run(
      "service",
      "inspect",
      "web",
      "-f",
      "{{.UpdateStatus.State}}: {{.UpdateStatus.Message}}",
    );

  test("by command replaces as many tasks at a time as the rollback settings say", async () => {
    const created = await docker.run(
      ...["service", "create", "--detach", "--name", "web", "--replicas", "3"],
      ...["--update-parallelism", "0", "--update-monitor", "100ms"],
      ...["--rollback-parallelism", "1", "--rollback-monitor", "100ms", "process", ...SLEEPER],
    );
    const id = lines(created)[0]!;
    await swarm.running(id, 3);
    await docker.run("service", "update", "--env-add", "A=1", "web");
    // The command line monitors the tasks by its own clock. It can return before the update has
    // ended.
    await expect.poll(status).toBe("completed: update completed\n");
    const replaced = await swarm.running(id, 3);
    await docker.run("service", "rollback", "--detach", "web");
    expect(await status()).toMatch(/^rollback_(started|completed): /);
    await expect.poll(status).toBe("rollback_completed: rollback completed\n");
    const all = await swarm.tasks(id);
    const timesOf = (tasks: readonly TaskJson[]): number[] =>
      tasks.map((task) => Date.parse(task.Status.Timestamp)).sort((a, b) => a - b);
    const stops = timesOf(replaced.map((old) => all.find((task) => task.ID === old.ID)!));
    const starts = timesOf(await swarm.running(id, 3));
    expect(stops[1]).toBeGreaterThanOrEqual(starts[0]!);
    expect(stops[2]).toBeGreaterThanOrEqual(starts[1]!);
  });

  test("starts by itself if an update fails, and is not rolled back again", async () => {
    const update = await docker.run(
      ...["service", "update", "--update-failure-action", "rollback", "--update-monitor", "3s"],
      ...["--args", "false", "web"],
    );
    expect(update).toMatch(/rollback: update rolled back due to failure or early termination/);
    await expect.poll(status).toBe("rollback_completed: rollback completed\n");
    const again = await docker.result("service", "rollback", "web");
    expect(again.stderr).toMatch(/does not have a previous spec/);
  });
});
