import { readFile } from "node:fs/promises";
import {
  formSwarm,
  type LocalNode,
  startCommand,
  startSwarm,
  swarmNodeProgram,
  type TestSwarm,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";

let swarm: TestSwarm;
let manager: LocalNode;
let worker: LocalNode;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 0, workers: 0 });
  [manager, worker] = await Promise.all([
    swarm.startNode("manager", "--dashboard-addr=none"),
    swarm.startNode("worker", "--dashboard-addr=127.0.0.1:0"),
  ]);
  await formSwarm([manager], [worker]);
});
afterAll(() => swarm.stop());

async function setRole(node: LocalNode, Role: "manager" | "worker"): Promise<void> {
  await manager.client.nodes.update(await swarm.nodeIdOf(node), (spec) => ({ ...spec, Role }));
}

test("`--dashboard-addr none` turns the dashboard off", async () => {
  await expect(manager.client.swarm.dashboardLink()).rejects.toThrow("serves no dashboard");
});

test("a node serves the dashboard while it is a manager, and never logs the token", async () => {
  await expect(worker.client.swarm.dashboardLink()).rejects.toThrow("not a swarm manager");
  await setRole(worker, "manager");
  const link = await waitUntil("the link", () => worker.client.swarm.dashboardLink());
  const [program, ...args] = swarmNodeProgram();
  const printed = await startCommand(program, [
    ...args,
    "dashboard",
    `--socket=${worker.socketPath}`,
  ]).result;
  expect(printed).toMatchObject({ code: 0, stdout: `${link}\n` });

  const [address, token] = link.split("/#token=") as [string, string];
  const headers = { Authorization: `Bearer ${token}`, Connection: "close" };
  const read = async (): Promise<unknown> =>
    (await fetch(`${address}/api/nodes/${await swarm.nodeIdOf(worker)}`, { headers })).json();
  await expect.poll(read).toMatchObject({ ManagerStatus: { Reachability: "reachable" } });
  // The report of the other manager passes the check of its caller.
  const errors = async () =>
    (await manager.client.swarm.managers()).Managers.map((one) => one.Error);
  await expect.poll(errors).toEqual(["", ""]);
  const log = await readFile(worker.logFile, "utf8");
  expect(log).toContain(`dashboard: ${address} (\`swarm-node dashboard\` prints`);
  expect(log).not.toContain(token);

  await setRole(worker, "worker");
  await expect
    .poll(() =>
      read().then(
        () => "served",
        () => "closed",
      ),
    )
    .toBe("closed");
});
