// @module-tag docker
import type { TaskJson } from "@waggle/client";
import {
  createDocker,
  type Docker,
  lines,
  SLEEPER,
  startSwarm,
  type TestSwarm,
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
});

describe("a rollback", () => {
  test("starts by itself if an update fails, and is not rolled back again", async () => {
    const created = await docker.run(
      ...["service", "create", "--detach", "--name", "web", "--replicas", "3"],
      // The command line polls, so the rollback must last long enough for it to see the reason.
      ...["--update-parallelism", "0", "--rollback-monitor", "1s", "process", ...SLEEPER],
    );
    await swarm.running(lines(created)[0]!, 3);
    const update = await docker.run(
      ...["service", "update", "--update-failure-action", "rollback", "--update-monitor", "3s"],
      ...["--args", "false", "web"],
    );
    expect(update).toMatch(/rollback: update rolled back due to failure or early termination/);
    const format = "{{.UpdateStatus.State}}: {{.UpdateStatus.Message}}";
    await expect
      .poll(() => docker.run("service", "inspect", "web", "-f", format))
      .toBe("rollback_completed: rollback completed\n");
    const again = await docker.result("service", "rollback", "web");
    expect(again.stderr).toMatch(/does not have a previous spec/);
  });
});
