// @module-tag hosts
// @module-tag curl
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type LocalNode, swarmNodeProgram } from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { openStoredSwarm, type StoredSwarm } from "../open-stored-swarm.ts";
import { swarmNode } from "../swarm-node-command.ts";

const FOLDER = join(import.meta.dirname, "..", "..", "fixtures", "15d8c81");
const VALUES = JSON.parse(readFileSync(join(FOLDER, "values.json"), "utf8")) as Record<
  | "swarm"
  | "nodes"
  | "services"
  | "secrets"
  | "networks"
  | "stacks"
  | "volumes"
  | "jobs"
  | "routes"
  | "users",
  Record<string, object>
> & { runs: Record<string, Record<string, object>> };

function flagsOf(name: string): string[] {
  const at = name.slice(1);
  const ports = [`--http-port=1808${at}`, `--https-port=1844${at}`, `--user-addr=1737${at}`];
  return [...ports, "--dashboard-https-addr=none", ...(name === "n1" ? [] : ["--no-overlay"])];
}

let swarm: StoredSwarm;
beforeAll(async () => {
  swarm = await openStoredSwarm("15d8c81", ["n1", "n2", "n3", "n4"], flagsOf);
});
afterAll(() => swarm.close());

async function visitShop(port: number): Promise<string> {
  const options = ["-sS", "--noproxy", "*", "--connect-to", `::127.0.0.1:${port}`];
  return (
    await swarm.run(["curl", ...options, "--cacert", join(FOLDER, "root.pem"), "https://shop.test"])
  ).trim();
}

async function expectObjects({ client }: LocalNode): Promise<void> {
  for (const kind of ["services", "secrets", "networks", "stacks"] as const) {
    for (const [name, value] of Object.entries(VALUES[kind])) {
      await expect.poll(() => client[kind].inspect(name)).toMatchObject(value);
    }
  }
  for (const kind of ["jobs", "routes", "users"] as const) {
    expect(await client[kind].list()).toMatchObject(Object.values(VALUES[kind]));
  }
  for (const [name, runs] of Object.entries(VALUES.runs)) {
    const found = (await client.jobs.runs(name)).map((each) => [each.Number, each]);
    expect(Object.fromEntries(found)).toMatchObject(runs);
  }
}

test("the managers of 15d8c81 have the same state hash", async () => {
  await expect
    .poll(async () => (await swarm.nodes[0]!.client.nodes.explain("n1")).Summary)
    .toContain("All managers had the same state");
});

test("a swarm of 15d8c81 has all its objects, serves its route and user, and rolls back", async () => {
  const manager = swarm.nodes[0]!;
  const { client } = manager;
  await expectObjects(manager);
  expect(await client.swarm.inspect()).toMatchObject(VALUES.swarm);
  for (const kind of ["nodes", "volumes"] as const) {
    for (const [name, value] of Object.entries(VALUES[kind])) {
      expect(await client[kind].inspect(name)).toMatchObject(value);
    }
  }

  const env = { WAGGLE_CREDENTIALS: readFileSync(join(FOLDER, "ci.credentials"), "utf8") };
  await expect
    .poll(() => swarm.run([...swarmNodeProgram(), "whoami"], env))
    .toBe("ci (role deploy: shop)\n");
  await expect.poll(() => visitShop(18441)).toBe("code 3, bee, blue, honey-3");
  await swarmNode(manager, "stack", "rollback", "--yes", "shop", "1");
  await expect.poll(() => visitShop(18441)).toBe("code 1, bee, red, honey-1");
});

test("a backup of 15d8c81 is restored with all its objects and bundles", async () => {
  await Promise.all(swarm.nodes.map((node) => node.stop()));
  const node = swarm.node("fresh", ...flagsOf("n5"));
  await node.start();
  const files = [join(FOLDER, "swarm.backup"), "--key-file", join(FOLDER, "backup.key")];
  await swarmNode(node, "restore", ...files, "--without-nodes");
  await expectObjects(node);
  await expect.poll(() => visitShop(18445)).toBe("code 3, bee, blue, honey-3");
});
