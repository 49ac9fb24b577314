import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import {
  HostSwarm,
  loadShopImages,
  type Machine,
  readTraces,
  Shop,
  type ShopTask,
  swarmNodeProgram,
  type Traces,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";

const tags = ["engines", "nft", "conntrack", "curl", "nginx", "redis-server"];

const LOAD_PAUSE_MS = 100;
const flags = ["--resume-tasks=safe", "--store-secrets"];
const onWorkers = { constraints: ["node.role==worker"] };
const restart_policy = { delay: "1s" };
// Shorter than users would set them. With more retries, a slow start still does not count as a
// failure.
const healthcheck = { interval: "2s", retries: 30 };
const services = {
  web: {
    healthcheck: {
      interval: "2s",
      timeout: "20s",
      retries: 1,
      start_period: "60s",
    },
    deploy: { replicas: 4, placement: onWorkers, restart_policy },
  },
  // One replica is on a manager, and one on a worker.
  api: {
    healthcheck,
    deploy: {
      update_config: { monitor: "500ms" },
      placement: { preferences: [{ spread: "node.labels.role" }] },
      restart_policy,
    },
  },
  worker: { deploy: { placement: onWorkers } },
  database: { healthcheck, deploy: { placement: onWorkers } },
};

describe("the stack of examples/shop on three hosts", { tags }, () => {
  let swarm: HostSwarm;
  let shop: Shop;
  let before: readonly Traces[];
  let order: number;

  beforeAll(async () => {
    swarm = await HostSwarm.create({ managers: 1, workers: 2, keepsTasks: true, flags });
    await Promise.all([loadShopImages(swarm.hosts), swarm.start()]);
    before = await Promise.all(swarm.machines.map(readTraces));
    for (const { host } of swarm.machines.filter(({ isManager }) => isManager)) {
      await swarm.docker(["node", "update", "--label-add=role=manager", host.name]);
    }
    shop = await Shop.create({ swarm, directory: swarm.hosts.all[0]!.directory, services });
  });

  afterAll(() => swarm.close());

  const machineOf = ({ node }: ShopTask): Machine =>
    swarm.machines.find(({ host }) => host.name === node)!;

  test("runs, and every node answers requests", async () => {
    await shop.deploy();
    const names = (await shop.allRun()).map((task) => task.service);
    const count = (service: string): number => names.filter((name) => name === service).length;
    expect(["api", "database", "monitor", "web", "worker"].map(count)).toEqual([2, 1, 3, 4, 1]);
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

  test("goes on without managers, which then replace no healthy task", async () => {
    const managers = swarm.machines.filter(({ isManager }) => isManager);
    const tasks = (await shop.allRun()).filter((task) => !machineOf(task).isManager);
    const first = machineOf(tasks.find(({ service }) => service === "database")!);
    const second = swarm.machines.find((each) => !each.isManager && each !== first)!;
    const webOn = (machine: Machine): ShopTask =>
      tasks.find((task) => task.service === "web" && machineOf(task) === machine)!;
    const untilRunning = (task: ShopTask, former = ""): Promise<string> =>
      waitUntil(`${task.service} on ${task.node} to run`, async () => {
        const [found] = await machineOf(task).node.client.tasks.listLocal({ name: task.id });
        const id = found?.Status.ContainerStatus?.ContainerID;
        return found?.Status.State === "running" && id !== former ? id : undefined;
      });
    const [killed, sick] = [await untilRunning(webOn(first)), await untilRunning(webOn(second))];
    const load = startLoad(shop, [first, second]);

    await Promise.all(managers.map((machine) => swarm.crash(machine)));
    await first.host.docker(["kill", killed]);
    await load.untilSteady();
    // Its health check fails, but it answers until it is stopped.
    await second.host.docker(["exec", sick, "sh", "-c", "rm /bin/wget"]);
    await first.node.stop();
    await first.node.start();
    await Promise.all([untilRunning(webOn(first), killed), untilRunning(webOn(second), sick)]);
    expect(await load.stop()).toEqual([]);
    const packer = tasks.find(({ service }) => service === "worker")!;
    await expectAlone(machineOf(packer), packer);

    const crashed = new Map<ShopTask, string>();
    for (const task of tasks) {
      if (machineOf(task) === second) crashed.set(task, await untilRunning(task));
    }
    await swarm.crash(second);
    await swarm.restart(second);
    // The only replica of a service waits for the managers.
    const resumed = tasks.filter((task) => task !== packer || machineOf(task) === first);
    const containers = await Promise.all(
      resumed.map((task) => untilRunning(task, crashed.get(task))),
    );
    await waitUntil("an answer after the reboot", () => shop.ask(second, "/"));

    await Promise.all(managers.map((machine) => swarm.restart(machine)));
    await waitUntil("the managers to adopt the tasks", async () => {
      const adopted = resumed.map(({ id }) => managers[0]!.node.client.tasks.inspect(id));
      const ids = (await Promise.all(adopted)).map(
        ({ Status }) => Status.ContainerStatus?.ContainerID,
      );
      expect(ids).toEqual(containers);
      return true;
    });
    expect(await shop.allRun()).toEqual(expect.arrayContaining(resumed));
    expect(await Promise.all(resumed.map((task) => untilRunning(task)))).toEqual(containers);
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

/** Sends requests to the machines in turn. `stop` returns the errors since `untilSteady`. */
function startLoad(shop: Shop, machines: readonly Machine[]) {
  let errors: unknown[] = [];
  let answersInRow = 0;
  const stopped = new AbortController();
  const asking = machines.map(async (machine) => {
    while (!stopped.signal.aborted) {
      try {
        await shop.ask(machine, "/");
        answersInRow += 1;
      } catch (error) {
        answersInRow = 0;
        errors.push(error);
      }
      await sleep(LOAD_PAUSE_MS);
    }
  });
  const stop = async (): Promise<unknown[]> => {
    stopped.abort();
    await Promise.all(asking);
    return errors;
  };
  onTestFinished(() => stopped.abort());
  const untilSteady = async (): Promise<void> => {
    answersInRow = 0;
    await waitUntil("steady answers", () => Promise.resolve(answersInRow >= 60 || undefined));
    errors = [];
  };
  return { untilSteady, stop };
}

async function expectAlone({ host, node }: Machine, task: ShopTask): Promise<void> {
  const cli = (...args: string[]): Promise<string> =>
    host.run([...swarmNodeProgram(), `--socket=${node.socketPath}`, ...args]);
  // A node that has just restarted is alone only after ten seconds.
  await expect.poll(() => cli("info")).toMatch(/^Alone: +since \d{4}-/m);
  const [list, log] = await Promise.all([cli("node", "ps"), cli("service", "logs", "shop_worker")]);
  expect(list).toMatch(new RegExp(`^${task.id.slice(0, 12)} +shop_worker\\.1 .* running `, "m"));
  expect(log).toContain(`@${host.name} | order `);
}
