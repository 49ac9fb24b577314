import {
  startCommand,
  startSwarm,
  swarmNodeProgram,
  type TestSwarm,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";

const REPLICAS = 4;

let swarm: TestSwarm;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 1, workers: 1 });
});

afterAll(() => swarm.stop());

async function swarmNode(...args: string[]): Promise<string> {
  const [command, ...program] = swarmNodeProgram();
  const socket = `--socket=${swarm.managers[0]!.socketPath}`;
  const { code, stdout, stderr } = await startCommand(command, [...program, ...args, socket])
    .result;
  if (code !== 0) throw new Error(`swarm-node ${args.join(" ")} failed (${code}): ${stderr}`);
  return stdout;
}

test("a rebalance moves tasks back to a node that was drained, one at a time", async () => {
  const [worker] = swarm.workers;
  const name = worker!.name;
  await swarmNode("node", "update", "--availability=drain", name);
  const service = await swarm.createService("web", REPLICAS);
  const before = await swarm.running(service, REPLICAS);
  await swarmNode("node", "update", "--availability=active", name);
  const preview = await swarmNode("service", "rebalance", "--dry-run");
  expect(preview).toMatch(/^TASK +FROM +TO +REASON\n/);
  expect(
    preview.match(/web\.\d +manager-1 +worker-1 +manager-1 has \d tasks of the service/g),
  ).toHaveLength(2);
  const running = (): Promise<string[]> =>
    swarm
      .tasks(service)
      .then((tasks) =>
        tasks.flatMap(({ ID: id, Status: { State: state } }) => (state === "running" ? [id] : [])),
      );
  expect((await running()).sort()).toEqual(before.map(({ ID: id }) => id).sort());
  let fewest = REPLICAS;
  const moved = swarmNode("service", "rebalance", "web");
  const watched = waitUntil("the update to end", async () => {
    fewest = Math.min(fewest, (await running()).length);
    const { UpdateStatus: status } = await swarm.service(service);
    return status?.State === "completed" ? true : undefined;
  });
  await Promise.all([moved, watched]);
  expect(fewest).toBeGreaterThanOrEqual(REPLICAS - 1);
  const after = await swarm.running(service, REPLICAS);
  const workerId = await swarm.nodeIdOf(worker!);
  expect(after.filter(({ NodeID: id }) => id === workerId)).toHaveLength(2);
  expect(await swarmNode("service", "rebalance")).toMatch(/No task would be better placed/);
});
