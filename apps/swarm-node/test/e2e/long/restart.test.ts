import { readFileSync } from "node:fs";
import { createTestNode, LISTEN_ADDRESS, startSwarm, waitUntil } from "@waggle/local-swarm/testing";
import { expect, onTestFinished, test } from "vitest";
import { isRunning } from "../processes.ts";

test("a worker that gets SIGTERM announces its restart, leaves gossip, and keeps its task", async () => {
  const swarm = await startSwarm({ managers: 1, workers: 0 });
  const [manager] = swarm.managers;
  const { directory } = swarm;
  const options = { directory, listenAddress: LISTEN_ADDRESS, keepsTasks: true };
  const worker = createTestNode({ ...options, name: "worker" });
  onTestFinished(async () => {
    if (worker.pid === undefined) await worker.start();
    await worker.client.swarm.leave({ force: true });
    await worker.stop();
    await swarm.stop();
  });
  const untilState = (state: string) =>
    waitUntil(`the worker to be ${state}`, async () =>
      (await swarm.listNodes()).find(
        ({ Spec, Status }) => Spec.Role === "worker" && Status.State === state,
      ),
    );
  await worker.start();
  const { JoinTokens: tokens } = await manager!.client.swarm.inspect();
  const { Swarm: info } = await manager!.client.info();
  const body = { RemoteAddrs: [info.RemoteManagers![0]!.Addr], JoinToken: tokens.Worker };
  await worker.client.swarm.join(body);
  const { ID: workerId } = await untilState("ready");
  const service = await swarm.createService("sleepers", 2);
  const before = await swarm.running(service, 2);
  const own = before.find(({ NodeID }) => NodeID === workerId);

  await worker.stop();
  await untilState("disconnected");
  await expect.poll(() => readFileSync(manager!.logFile, "utf8")).toContain('"event":"leave"');
  await worker.start();
  await untilState("ready");
  expect((await swarm.tasks(service)).map(({ ID }) => ID).sort()).toEqual(
    before.map(({ ID }) => ID).sort(),
  );
  expect(isRunning(own?.Status.ContainerStatus?.PID)).toBe(true);
});
