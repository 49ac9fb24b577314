// @module-tag hosts
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type LocalNode, swarmNodeProgram } from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { openStoredSwarm, serveStoredBucket, type StoredSwarm } from "../open-stored-swarm.ts";

const FOLDER = join(import.meta.dirname, "..", "..", "fixtures", "9127566");
const read = (file: string): string => readFileSync(join(FOLDER, file), "utf8");
const VALUES = JSON.parse(read("values.json")) as Record<
  "swarm" | "services" | "networks" | "revisions" | "routes" | "users" | "offsite",
  Record<string, object>
> & { volumes: { shop_data: { Node: object; Standby: { Copy: object } } } };

/** The address of the bucket, and the only one that the routes with an allow list accept. */
const LAPTOP = "10.88.0.254";
const WORKERS = ["n2", "n3"];

const addressOf = (name: string): string => `10.88.0.${name.slice(1)}`;
const flagsOf = (name: string): string[] => [
  `--listen-addr=${addressOf(name)}:2377`,
  `--user-addr=${addressOf(name)}:7376`,
  // The nodes share one network. Only the manager has port 80, which the URLs of routes show.
  ...(WORKERS.includes(name) ? [`--http-port=808${name.slice(1)}`] : []),
  "--dashboard-https-addr=none",
  "--no-overlay",
];

let swarm: StoredSwarm;
beforeAll(async () => {
  const addresses = [...["n1", "n2", "n3", "n4"].map(addressOf), LAPTOP];
  swarm = await openStoredSwarm("9127566", ["n1", ...WORKERS], flagsOf, addresses);
});
afterAll(() => swarm.close());

async function expectObjects({ client }: LocalNode): Promise<void> {
  for (const [name, value] of Object.entries(VALUES.services)) {
    await expect.poll(() => client.services.inspect(name)).toMatchObject(value);
  }
  const networks = (await client.networks.list()).map((network) => [network.Id, network]);
  expect(Object.fromEntries(networks)).toMatchObject(VALUES.networks);
  expect(await client.routes.list()).toMatchObject(Object.values(VALUES.routes));
  expect(await client.users.list()).toMatchObject(Object.values(VALUES.users));
  expect(await client.stacks.history("shop")).toMatchObject(Object.values(VALUES.revisions));
  expect(await client.offsite.inspect()).toMatchObject({ Settings: VALUES.offsite["Settings"] });
}

test("a swarm of 9127566 has all its objects, and serves its user", async () => {
  const manager = swarm.nodes[0]!;
  await expectObjects(manager);
  expect(await manager.client.swarm.inspect()).toMatchObject(VALUES.swarm);
  expect((await manager.client.offsite.inspect()).Backups).toMatchObject(
    VALUES.offsite["Backups"]!,
  );
  // The points, and whether the failover is armed, depend on the date.
  const { Node, Standby } = VALUES.volumes.shop_data;
  await expect
    .poll(() => manager.client.volumes.inspect("shop_data"))
    .toMatchObject({ Node, Standby: { Copy: Standby.Copy, AutoFailover: {} } });
  const env = { WAGGLE_CREDENTIALS: read("previews.credentials") };
  await expect
    .poll(() => swarm.run([...swarmNodeProgram(), "whoami"], env))
    .toBe("previews (role deploy: blog, shop-pr-*)\n");
});

test("its worker protects the routes with an allow list or a password", async () => {
  const statusOf = (host: string, from: string, ...more: string[]): Promise<string> => {
    const options = ["-s", "-o/dev/null", "-w%{http_code}", "--noproxy", "*", "--interface", from];
    return swarm.run(["curl", ...options, ...more, `-HHost: ${host}`, "http://10.88.0.2:8082"]);
  };
  await expect.poll(() => statusOf("old.test", LAPTOP)).toMatch(/^30/);
  expect(await statusOf("old.test", addressOf("n4"))).toBe("403");
  await expect.poll(() => statusOf("admin.test", LAPTOP, "-uann:wrong")).toBe("401");
  // The request passes, and finds no task, because the nodes have no Engine.
  expect(await statusOf("admin.test", LAPTOP, "-uann:honey")).toMatch(/^50[23]$/);
});

test(
  "an off-site backup of 9127566 is restored with all its objects",
  { tags: ["rclone"] },
  async () => {
    await serveStoredBucket(swarm, "9127566", [`--addr=${LAPTOP}:9000`]);
    const node = swarm.node("fresh", ...flagsOf("n4"));
    await node.start();

    const run = (...args: string[]): Promise<string> =>
      swarm.run([
        ...swarmNodeProgram(),
        ...args,
        ...["s3://hive/prod", `--endpoint=http://${LAPTOP}:9000`],
        ...[`--credentials-file=${join(FOLDER, "s3.env")}`, `--data-dir=${node.dataDirectory}`],
      ]);
    await expect.poll(() => run("offsite", "ls")).toMatch(/20270104T035305Z.* complete/);
    const restore = ["restore", `--key-file=${join(FOLDER, "backup.key")}`];
    expect(await run(...restore, "--dry-run")).toMatch(/shop_data.* intact/);
    // The node has no Engine, so the volume waits.
    expect(await run(...restore, "--without-nodes")).toContain("some volumes are not restored");
    await expectObjects(node);
  },
);
