import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import {
  HostSwarm,
  loadShopImages,
  type Machine,
  readTraces,
  Shop,
  type ShopTask,
  type Traces,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

const tags = ["engines", "nft", "conntrack", "curl", "nginx", "redis-server"];

describe("the stack of examples/shop on three hosts", { tags }, () => {
  let swarm: HostSwarm;
  let shop: Shop;
  let before: readonly Traces[];
  let order: number;

  beforeAll(async () => {
    swarm = await HostSwarm.create({ managers: 3, workers: 0 });
    await Promise.all([loadShopImages(swarm.hosts), swarm.start()]);
    before = await Promise.all(swarm.machines.map(readTraces));
    // Shorter than users would set them. With more retries, a slow start still does not count as a failure.
    const healthcheck = { interval: "2s", retries: 30 };
    const deploy = { update_config: { monitor: "500ms" } };
    shop = await Shop.create({
      swarm,
      directory: swarm.hosts.all[0]!.directory,
      services: { web: { healthcheck }, api: { healthcheck, deploy }, database: { healthcheck } },
    });
  });

  afterAll(() => swarm.close());

  const machineOf = ({ node }: ShopTask): Machine =>
    swarm.machines.find(({ host }) => host.name === node)!;

  test("runs, and every node answers requests", async () => {
    await shop.deploy();
    const services = (await shop.allRun()).map((task) => task.service).sort();
    expect(services).toEqual(
      ["api", "api", "database", "monitor", "monitor", "monitor", "web", "web", "worker"].sort(),
    );
    for (const machine of swarm.machines) {
      // Each node learns of the last task a moment after the managers.
      await expect
        .poll(() => shop.ask(machine, "/"))
        .toMatchObject({ orders: 0, answeredBy: { version: "1" } });
    }
    // This request may go through other replicas, whose nodes learn of it later.
    const taken = await waitUntil("an order", () =>
      shop.ask(swarm.machines[0]!, "/orders", "honey"),
    );
    order = Number(taken["id"]);
    await shop.packed(swarm.machines[1]!, order);
  });

  test("docker exec and docker cp reach a container on another host", async () => {
    const isElsewhere = (task: ShopTask): boolean =>
      task.service === "monitor" && machineOf(task) !== swarm.machines[0];
    const { id } = (await shop.tasks()).find(isElsewhere)!;
    const at = (name: string): string => join(swarm.hosts.all[0]!.directory, name);
    await writeFile(at("sent"), "copied ");
    await swarm.docker(["cp", at("sent"), `${id}:/tmp/file`]);
    const append = ["exec", "-i", id, "sh", "-c", "cat >>/tmp/file; cat /tmp/file"];
    expect(await swarm.docker(append, { input: "and typed" })).toBe("copied and typed");
    await swarm.docker(["cp", `${id}:/tmp/file`, at("received")]);
    expect(await readFile(at("received"), "utf8")).toBe("copied and typed");
  });

  test("a new version of one service replaces only its tasks", async () => {
    const old = await shop.allRun();
    await shop.deploy({ API_VERSION: "2" });
    await shop.updated("api");
    const kept = new Set(old.map((task) => task.id));
    const replaced = (await shop.allRun()).filter((task) => !kept.has(task.id));
    expect(replaced.map((task) => task.service)).toEqual(["api", "api"]);
    await expect
      .poll(() => shop.ask(swarm.machines[2]!, "/"))
      .toMatchObject({ answeredBy: { version: "2" } });
  });

  test("the database still has its data when it runs on another host", async () => {
    const isDatabase = (task: ShopTask): boolean => task.service === "database";
    const lost = machineOf((await shop.tasks()).find(isDatabase)!);
    await swarm.crash(lost);
    await shop.packed(swarm.running[0]!, order);
    expect(machineOf((await shop.tasks()).find(isDatabase)!)).not.toBe(lost);
    await swarm.restart(lost);
  });

  test("leaves nothing on the hosts when it is removed", async () => {
    await shop.remove();
    await shop.isGone(before);
  });
});
