// @module-tag hosts
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { LocalNode } from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runInProcess } from "../command-in-process.ts";
import { openStoredSwarm, type StoredSwarm } from "../open-stored-swarm.ts";
import { swarmNode } from "../swarm-node-command.ts";

const FOLDER = join(import.meta.dirname, "..", "..", "fixtures", "63c8fc0");
const VALUES = JSON.parse(readFileSync(join(FOLDER, "values.json"), "utf8")) as Record<
  "swarm" | "services" | "secrets" | "configs" | "networks" | "nodes" | "job",
  Record<string, object>
>;

let swarm: StoredSwarm;
beforeAll(async () => {
  swarm = await openStoredSwarm("63c8fc0", ["n1", "n2", "n3", "n4"]);
});
afterAll(() => swarm.close());

async function expectObjects({ client }: LocalNode): Promise<void> {
  for (const kind of ["services", "secrets", "configs", "networks"] as const) {
    for (const [name, value] of Object.entries(VALUES[kind])) {
      await expect.poll(() => client[kind].inspect(name)).toMatchObject(value);
    }
  }
}

test("the managers of 63c8fc0 have the same state hash", async () => {
  await expect
    .poll(async () => (await swarm.nodes[0]!.client.nodes.explain("n1")).Summary)
    .toContain("All managers had the same state");
});

test("a swarm of 63c8fc0 has all its objects, and runs its services but not its completed job", async () => {
  const manager = swarm.nodes[0]!;
  const { client } = manager;
  await expectObjects(manager);
  expect(await client.swarm.inspect()).toMatchObject(VALUES.swarm);
  for (const [name, value] of Object.entries(VALUES.nodes)) {
    expect(await client.nodes.inspect(name)).toMatchObject(value);
  }

  for (const [name, replicas] of Object.entries({ web: 3, each: 4, api: 2 })) {
    await swarm.runningAgain(name, replicas);
  }
  const job = await client.tasks.list({ filters: { service: "once" } });
  expect(job.map(({ ID }) => ID).sort()).toEqual(Object.keys(VALUES.job));

  await runInProcess(manager, "service", "rollback", "--detach", "api");
  await expect
    .poll(() => runInProcess(manager, "service", "logs", "api"))
    .toMatch(/V=1 slot \d of api/);
});

test("a backup of 63c8fc0 is restored with all its objects", async () => {
  await Promise.all(swarm.nodes.map((node) => node.stop()));
  const node = swarm.node("fresh", "--no-overlay");
  await node.start();
  const files = [join(FOLDER, "swarm.backup"), "--key-file", join(FOLDER, "backup.key")];
  await swarmNode(node, "restore", ...files, "--without-nodes");
  await expectObjects(node);
});
