// @module-tag hosts
import { expect, onTestFinished, test } from "vitest";
import { openStoredSwarm } from "../open-stored-swarm.ts";

test("a stored swarm keeps the pins and owners of a volume, a path and the volume of an image", async () => {
  const swarm = await openStoredSwarm("state-10", ["m1"]);
  onTestFinished(() => swarm.close());
  const { volumes } = swarm.nodes[0]!.client;
  const pinned = { Node: { Hostname: "m1" }, Stack: "shop" };
  await expect
    .poll(async () => (await volumes.list()).sort((a, b) => (a.Name < b.Name ? -1 : 1)))
    .toMatchObject([
      { ...pinned, Name: "shop_cache.1.data-bd4741", Target: "/data", Services: ["shop_cache"] },
      { ...pinned, Name: "shop_db.1:/srv/dumps", Target: "/dumps", Services: ["shop_db"] },
      { ...pinned, Name: "shop_rows", Services: ["shop_db"] },
    ]);
});

test("a stored swarm keeps its standby copy and its webhook", async () => {
  const swarm = await openStoredSwarm("state-13", ["m1"], () => ["--no-overlay"]);
  onTestFinished(() => swarm.close());
  const { volumes, alerts } = swarm.nodes[0]!.client;
  const Copy = { Node: { Hostname: "w1" }, Time: "2026-12-30T04:25:49.969Z" };
  await expect
    .poll(() => volumes.list())
    .toMatchObject([
      { Name: "shop_rows", Standby: { EveryMs: 3_600_000, MaxPauseMs: 2_000, Copy } },
    ]);
  expect(await alerts.inspect()).toMatchObject({ Webhook: "http://127.0.0.1:23939" });
});

test("a stored swarm keeps its points, its rollback with data and its last backup", async () => {
  const flags = ["--no-overlay", "--listen-addr=10.88.0.1:2377"];
  const swarm = await openStoredSwarm("state-14", ["m1"], () => flags, ["10.88.0.1"]);
  onTestFinished(() => swarm.close());
  const { client } = swarm.nodes[0]!;
  const Standby = { KeepMs: 7 * 86_400_000, Points: { Node: { Hostname: "m1" } } };
  await expect.poll(() => client.volumes.list()).toMatchObject([{ Name: "shop_rows", Standby }]);
  expect((await client.stacks.inspect("shop")).Revision).toMatchObject({
    RollbackTo: 1,
    RestoredData: [{ Time: "2026-12-31T16:42:23.742Z", Replaced: "before-restore-97h45brv" }],
  });
  expect(await client.swarm.inspect()).toMatchObject({
    Spec: { ExpectBackup: 86_400e9 },
    LastBackup: { WithVolumesTime: "2026-12-31T16:42:52.474Z" },
  });
});

test("a stored swarm keeps its variables, `pid: host` and the first failure of a loop", async () => {
  const swarm = await openStoredSwarm("state-15", ["m1"], () => ["--no-overlay"]);
  onTestFinished(() => swarm.close());
  const { variables, services, users } = swarm.nodes[0]!.client;
  await expect.poll(() => variables.values("shop")).toEqual({ PASSWORD: "a$b", EMPTY: "" });
  expect(await users.list()).toMatchObject([{ Name: "ci", Stacks: ["shop"] }]);
  const { Spec } = await services.inspect("shop_exporter");
  expect(Spec.TaskTemplate.ContainerSpec.HostPID).toBe(true);
  expect(JSON.stringify(await services.explain("loop"))).toContain(
    "the first failure of 8 in a row was task aon9t62a53s3d93h0kl4o3zhk",
  );
});

test("a stored swarm keeps its off-site backups and the labels of automatic failover", async () => {
  const swarm = await openStoredSwarm("state-19", ["m1"], () => ["--no-overlay"]);
  onTestFinished(() => swarm.close());
  const { offsite, services } = swarm.nodes[0]!.client;
  await expect
    .poll(() => offsite.inspect())
    .toMatchObject({
      Settings: {
        URL: "s3://bucket/prod",
        TimeZone: "Europe/Berlin",
        Keep: 14,
        Exclude: ["cache"],
      },
      Backups: [{ Partial: false }],
    });
  expect((await services.inspect("db")).Spec.Labels).toMatchObject({
    "waggle.standby.failover": "auto",
    "waggle.standby.max-age": "10m",
  });
});

test("a stored swarm keeps a volume whose cancelled move has leftovers", async () => {
  const flags = ["--no-overlay", "--listen-addr=10.88.0.1:2377"];
  const swarm = await openStoredSwarm("state-20", ["m1"], () => flags, ["10.88.0.1"]);
  onTestFinished(() => swarm.close());
  const { client } = swarm.nodes[0]!;
  await expect
    .poll(() => client.volumes.list())
    .toMatchObject([
      { Name: "shop_rows", Node: { Hostname: "m1" }, FormerNodes: [{ Hostname: "h2" }] },
    ]);
  expect((await client.swarm.inspect()).StateVersion).toBeGreaterThanOrEqual(20);
});
