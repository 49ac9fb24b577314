import { cp, readFile } from "node:fs/promises";
import { join } from "node:path";
import { type LocalNode, startSwarm, type TestSwarm } from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { isRunning } from "../processes.ts";

let swarm: TestSwarm;
let service: string;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 1, workers: 1 });
  service = await swarm.createService("web", 2);
  await swarm.running(service, 2);
});

afterAll(() => swarm.stop());

const infoOf = async (node: LocalNode) => (await node.client.info()).Swarm;

test.each(["workers", "managers"] as const)(
  "a copy of one of the %s is refused and reported, and leaves without harm",
  async (role) => {
    const original = swarm[role][0]!;
    const tasks = await swarm.running(service, 2);
    const name = `copy-of-${original.name}`;
    const filter = (path: string): boolean => !path.endsWith(".sock");
    await cp(original.dataDirectory, join(swarm.directory, name), { recursive: true, filter });
    const copy = await swarm.startNode(name, "--advertise-addr=127.0.0.2");
    expect((await infoOf(copy)).Error).toMatch(/already runs at .* is a copy/);
    expect(await readFile(copy.logFile, "utf8")).toContain("is a copy");
    const id = await swarm.nodeIdOf(original);
    const described = async () =>
      JSON.stringify((await swarm.listNodes()).find(({ ID }) => ID === id));
    await expect.poll(described).toContain("A copy of this node runs on");
    await copy.client.swarm.leave();
    expect((await infoOf(copy)).LocalNodeState).toBe("inactive");
    const after = await swarm.running(service, 2);
    expect(after.map(({ ID }) => ID)).toEqual(tasks.map(({ ID }) => ID));
    expect(after.every(({ Status }) => isRunning(Status.ContainerStatus?.PID))).toBe(true);
  },
);
