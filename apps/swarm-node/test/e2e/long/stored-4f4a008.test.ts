// @module-tag hosts
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type LocalNode, swarmNodeProgram } from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { openStoredSwarm, type StoredSwarm } from "../open-stored-swarm.ts";
import { swarmNode, trySwarmNode } from "../swarm-node-command.ts";

const FOLDER = join(import.meta.dirname, "..", "..", "fixtures", "4f4a008");
const read = (file: string): string => readFileSync(join(FOLDER, file), "utf8");
const VALUES = JSON.parse(read("values.json")) as Record<
  | "swarm"
  | "nodes"
  | "services"
  | "secrets"
  | "stacks"
  | "revisions"
  | "volumes"
  | "variables"
  | "users",
  Record<string, object>
>;

const addressOf = (name: string): string => `10.88.0.${name.slice(1)}`;
const flagsOf = (name: string): string[] => [
  `--listen-addr=${addressOf(name)}:2377`,
  `--user-addr=${addressOf(name)}:7376`,
  "--dashboard-https-addr=none",
  "--no-overlay",
];

let swarm: StoredSwarm;
beforeAll(async () => {
  swarm = await openStoredSwarm(
    "4f4a008",
    ["n1", "n2"],
    flagsOf,
    ["n1", "n2", "n3"].map(addressOf),
  );
});
afterAll(() => swarm.close());

async function expectObjects({ client }: LocalNode): Promise<void> {
  for (const kind of ["services", "secrets", "stacks"] as const) {
    for (const [name, value] of Object.entries(VALUES[kind])) {
      await expect.poll(() => client[kind].inspect(name)).toMatchObject(value);
    }
  }
  for (const [stack, values] of Object.entries(VALUES.variables)) {
    expect(await client.variables.values(stack)).toEqual(values);
  }
  expect(await client.users.list()).toMatchObject(Object.values(VALUES.users));
  expect(await client.stacks.history("shop")).toMatchObject(Object.values(VALUES.revisions));
}

test("a swarm of 4f4a008 has all its objects, and serves its user", async () => {
  const manager = swarm.nodes[0]!;
  await expectObjects(manager);
  expect(await manager.client.swarm.inspect()).toMatchObject(VALUES.swarm);
  for (const kind of ["nodes", "volumes"] as const) {
    for (const [name, value] of Object.entries(VALUES[kind])) {
      expect(await manager.client[kind].inspect(name)).toMatchObject(value);
    }
  }
  const env = { WAGGLE_CREDENTIALS: read("ci.credentials") };
  await expect
    .poll(() => swarm.run([...swarmNodeProgram(), "whoami"], env))
    .toBe("ci (role deploy: blog, shop)\n");
});

test("its worker has the kept logs of a removed service", async () => {
  const parse = (text: string): unknown[] =>
    text
      .trimEnd()
      .split("\n")
      .map((line): unknown => JSON.parse(line));
  await expect
    .poll(() => swarmNode(swarm.nodes[0]!, "service", "logs", "blog_crash", "--json").then(parse))
    .toMatchObject(parse(read("logs.jsonl")));
});

test("a backup of 4f4a008 has its volume, and is restored with all its objects", async () => {
  await Promise.all(swarm.nodes.map((node) => node.stop()));
  const node = swarm.node("fresh", ...flagsOf("n3"));
  await node.start();
  const restore = [
    "restore",
    join(FOLDER, "swarm.backup"),
    "--key-file",
    join(FOLDER, "backup.key"),
  ];
  const printed = await swarmNode(node, ...restore, "--dry-run", "--json");
  const { Volumes } = JSON.parse(printed) as { Volumes: object[] };
  expect(Volumes).toContainEqual(expect.objectContaining({ Name: "shop_data", State: "intact" }));

  // The node has no Engine, so the volume waits.
  const restored = await trySwarmNode(node, [...restore, "--without-nodes"]);
  expect(restored.stderr).toContain("some volumes are not restored");
  await expectObjects(node);
});
