// @module-tag docker
import {
  createDocker,
  type Docker,
  lines,
  startSwarm,
  type TestSwarm,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runInProcess } from "../command-in-process.ts";

let swarm: TestSwarm;
let docker: Docker;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 1, workers: 1 });
  const { socketPath } = swarm.managers[0]!;
  docker = createDocker({ directory: swarm.directory, socketPath });
});

afterAll(() => swarm.stop());

/** Prints `SLOT NUMBER` again and again. */
const COUNT =
  'n=0; while [ $n -lt "$0" ]; do n=$((n+1)); echo "{{.Task.Slot}} $n"; sleep 0.05; done';

test("the lines of tasks on two nodes are sorted by time, and the last ones are those of the service", async () => {
  await docker.run(
    ...[
      "service",
      "create",
      "--detach",
      "--name",
      "sorted",
      "--replicas",
      "4",
      "--restart-condition",
      "none",
    ],
    ...["process", "sh", "-c", COUNT, "20"],
  );
  const read = async (...options: string[]): Promise<readonly string[]> =>
    lines(await docker.run("service", "logs", "--raw", "--timestamps", ...options, "sorted"));
  const all = await waitUntil("all lines", async () => {
    const found = await read();
    return found.length === 80 ? found : undefined;
  });
  const times = all.map((line) => line.split(" ")[0]!);
  expect(times).toEqual(times.toSorted());
  expect(await read("--tail", "7")).toEqual(all.slice(-7));
  // A worker reads its own tasks without a manager.
  const own = await runInProcess(swarm.workers[0]!, "service", "logs", "--grep= 20", "sorted");
  expect(own).toMatch(/^(?:sorted\.(\d)\.\w+@worker-1 +\| \1 20\n)+$/);
});

test("a log that is followed continues after a restart of the task's node", async () => {
  const worker = swarm.workers[0]!;
  await docker.run(
    ...["service", "create", "--detach", "--name", "followed", "--constraint", "node.role==worker"],
    ...["process", "sh", "-c", COUNT, "100000"],
  );
  const abort = new AbortController();
  /** `TASK SLOT NUMBER` */
  const seen: string[] = [];
  const log = swarm.managers[0]!.client.services.logs("followed", {
    follow: true,
    signal: abort.signal,
  });
  const following = (async () => {
    for await (const { taskId, text } of log) seen.push(`${taskId} ${text}`);
  })();
  const untilLine = (count: number): Promise<true> =>
    waitUntil(`line ${count}`, async () => Promise.resolve(seen.length >= count || undefined));
  await untilLine(10);
  await swarm.kill(worker);
  const before = seen.length;
  await waitUntil("the node to be down", async () =>
    (await docker.run("node", "ls")).includes("Down") ? true : undefined,
  );
  await worker.start();
  await untilLine(before + 20);
  abort.abort();
  await following.catch(() => undefined);
  // The task stays, unless its replacement is faster.
  for (const task of new Set(seen.map((line) => line.split(" ")[0]!))) {
    const numbers = seen
      .filter((line) => line.startsWith(task))
      .map((line) => Number(line.split(" ").at(-1)));
    expect(numbers).toEqual(numbers.map((_, index) => index + 1));
  }
});
