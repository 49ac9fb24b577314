// @module-tag hosts
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type LocalNode, swarmNodeProgram } from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { openStoredSwarm, serveStoredBucket, type StoredSwarm } from "../open-stored-swarm.ts";

const FOLDER = join(import.meta.dirname, "..", "..", "fixtures", "c6aa28f");
const VALUES = JSON.parse(readFileSync(join(FOLDER, "values.json"), "utf8")) as Record<
  "swarm" | "nodes" | "services" | "networks" | "revisions",
  Record<string, object>
> & {
  volumes: Record<string, { Node: object; Standby?: { Copy: object } }>;
  offsite: { Settings: object; KeyFingerprint: string; Backups: Record<string, object> };
};

const BUCKET = "10.88.0.254";
const NAMES = ["n1", "n2", "n3"];

const addressOf = (name: string): string => `10.88.0.${name.slice(1)}`;
const flagsOf = (name: string): string[] => [
  `--listen-addr=${addressOf(name)}:2377`,
  `--user-addr=${addressOf(name)}:7376`,
  // The nodes share one network.
  `--http-port=808${name.slice(1)}`,
  "--dashboard-https-addr=none",
  "--no-overlay",
];

let swarm: StoredSwarm;
beforeAll(async () => {
  const addresses = [...[...NAMES, "n4"].map(addressOf), BUCKET];
  swarm = await openStoredSwarm("c6aa28f", NAMES, flagsOf, addresses);
});
afterAll(() => swarm.close());

async function expectObjects({ client }: LocalNode): Promise<void> {
  for (const [name, value] of Object.entries(VALUES.services)) {
    await expect.poll(() => client.services.inspect(name)).toMatchObject(value);
  }
  const networks = (await client.networks.list()).map((network) => [network.Name, network]);
  expect(Object.fromEntries(networks)).toMatchObject(VALUES.networks);
  const revisions = (await client.stacks.history("shop")).map((each) => [each.Number, each]);
  expect(Object.fromEntries(revisions)).toMatchObject(VALUES.revisions);
  const { Settings, KeyFingerprint } = VALUES.offsite;
  expect(await client.offsite.inspect()).toMatchObject({ Settings, KeyFingerprint });
}

test("a swarm of c6aa28f has all its objects, and its workers return", async () => {
  const manager = swarm.nodes[0]!;
  const { client } = manager;
  await expectObjects(manager);
  expect(await client.swarm.inspect()).toMatchObject(VALUES.swarm);
  const { Backups } = await client.offsite.inspect();
  const backups = Object.fromEntries(Backups.map((backup) => [backup.Name, backup]));
  expect(backups).toMatchObject(VALUES.offsite.Backups);
  for (const [name, value] of Object.entries(VALUES.nodes)) {
    // The stored state shows nodes as ready, and with their Engines.
    const Description = { Engine: { EngineVersion: (await client.version()).Version } };
    await expect
      .poll(() => client.nodes.inspect(name))
      .toMatchObject({ ...value, Description, Status: { State: "ready" } });
  }
  // The points and the earlier copies depend on the date.
  for (const [name, { Node, Standby }] of Object.entries(VALUES.volumes)) {
    expect(await client.volumes.inspect(name)).toMatchObject({
      Node,
      ...(Standby && { Standby: { Copy: Standby.Copy } }),
    });
  }
});

test("both off-site backups of c6aa28f open, each with its key", { tags: ["rclone"] }, async () => {
  const tls = [`--cert=${join(FOLDER, "s3.pem")}`, `--key=${join(FOLDER, "s3.key")}`];
  await serveStoredBucket(swarm, "c6aa28f", [`--addr=${BUCKET}:9000`, ...tls]);
  const node = swarm.node("fresh", ...flagsOf("n4"));
  await node.start();

  const run = (...args: string[]): Promise<string> =>
    swarm.run([
      ...swarmNodeProgram(),
      ...args,
      ...[`--endpoint=https://${BUCKET}:9000`, `--ca-file=${join(FOLDER, "s3-root.pem")}`],
      ...[`--credentials-file=${join(FOLDER, "s3.env")}`, `--data-dir=${node.dataDirectory}`],
    ]);
  const restore = (name: string, key: string, flag: string): Promise<string> =>
    run("restore", `s3://hive/prod/${name}`, `--key-file=${join(FOLDER, key)}`, flag);
  await expect
    .poll(async () => (await run("offsite", "ls", "s3://hive/prod")).match(/ complete/g))
    .toHaveLength(2);
  const [first, second] = Object.keys(VALUES.offsite.Backups) as [string, string];
  const listIntact = async (name: string, key: string) =>
    (await restore(name, key, "--dry-run")).match(/shop_\w+(?=.* intact)/g)?.sort();
  expect(await listIntact(first, "first.key")).toEqual(["shop_data", "shop_notes", "shop_uploads"]);
  expect(await listIntact(second, "backup.key")).toEqual(["shop_data", "shop_uploads"]);
  // The node has no Engine, so the volumes wait.
  expect(await restore(second, "backup.key", "--without-nodes")).toContain("are not restored");
  await expectObjects(node);
});
