// A swarm of the real, released program is upgraded, rolled back and upgraded again, under traffic.
// Each test continues with the swarm that the one before has left.
// @module-tag engines
// @module-tag sshd
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { createClient } from "@waggle/client";
import { OLDEST_RELEASE } from "@waggle/client/internal";
import { BASELINE, buildBaseline, createLaptop, type Laptop } from "@waggle/local-swarm/testing";
import { loadTestImage } from "@waggle/test-hosts";
import { beforeAll, beforeEach, expect, test } from "vitest";
import { listTargets, startVisitors, writeShop } from "./shop.ts";

/** The worker has the volume, and the last manager its standby copy. */
const [WORKER, STANDBY] = ["h4", "h3"];
const ALL = ["h1", "h2", STANDBY, WORKER];

let laptop: Laptop;
let baseline: string;
/** The file that nodes of the baseline run. Both programs may have the same version number. */
let baselineMain: string;
let edition = 0;
let orders = 0;
let firstTasks: unknown;
let listLostRequests: () => Promise<string[]>;

type Cli = (line: string) => Promise<string>;

const folder = (): string => join(laptop.host.directory, "shop");
/** The servers use the Node.js that they have, because this mirror refuses the download. */
const env = { NODEJS_ORG_MIRROR: "http://127.0.0.1:1" };
const shell = (line: string) => laptop.shell(line, { cwd: folder(), env, timeoutMs: 200_000 });
const newCli: Cli = (line) => shell(`swarm-node ${line}`);
const oldCli: Cli = (line) => shell(`"${process.execPath}" "${baseline}" ${line}`);

const dataOf = (name: string): string => join(laptop.hosts.get(name).directory, "waggle");
const api = () => createClient({ socketPath: join(dataOf("h1"), "docker.sock") });

async function readMain(name: string): Promise<string> {
  const pid = await readFile(join(dataOf(name), "node.pid"), "utf8");
  return /[^\0]+\/main\.js/.exec(await readFile(`/proc/${pid}/cmdline`, "utf8"))![0];
}

async function listUpgraded(): Promise<string[]> {
  const mains = await Promise.all(ALL.map(readMain));
  return ALL.filter((_, at) => mains[at] !== baselineMain);
}

/** Finds a manager that neither leads nor has the standby copy. */
async function findFollower(): Promise<string> {
  return (await api().nodes.inspect("h2")).ManagerStatus?.Leader === true ? "h1" : "h2";
}

/** Lists the tasks that no deployment changes, and the start time of each container. */
async function listSteadyTasks(): Promise<unknown> {
  const tasks = await api().tasks.list({ filters: { service: ["shop_web", "shop_db"] } });
  const containers = laptop.servers.map(async (server) => {
    const ids = (await server.docker(["ps", "-q"])).match(/\w+/g);
    return ids && server.docker(["inspect", "--format={{.Id}} {{.State.StartedAt}}", ...ids]);
  });
  return [tasks.map(({ ID }) => ID).sort(), await Promise.all(containers)];
}

/** Deploys the next edition through a manager, and checks that it has reached all nodes. */
async function deploy(cli: Cli, manager: string): Promise<void> {
  await writeShop(folder(), ++edition);
  await cli(`deploy --yes --context ssh://root@${manager}`);
  await expectBanners(cli, manager, edition);
}

/** Waits until the running task of `banner` on each node has printed this edition. */
async function expectBanners(cli: Cli, manager: string, wanted: number): Promise<void> {
  const tasks = await api().tasks.list({
    filters: { service: "shop_banner", "desired-state": "running" },
  });
  expect(tasks).toHaveLength(ALL.length);
  const lines = tasks.map(
    ({ ID }) => `${ID.slice(0, 12)}\\S* +\\| edition ${wanted}, token ${wanted}$`,
  );
  await expect
    .poll(() => cli(`service logs shop_banner --context ssh://root@${manager}`))
    .toMatch(new RegExp(lines.map((line) => `(?=.*${line})`).join(""), "ms"));
}

/** Writes to the volume, and waits until the standby node has that line on its disk. */
async function writeOrder(cli: Cli, manager: string): Promise<void> {
  const write = `sh -c 'echo order ${++orders} >>/data/orders'`;
  await cli(`exec --context ssh://root@${manager} shop_db ${write}`);
  const standby = laptop.hosts.get(STANDBY);
  await expect
    .poll(async () => {
      const { ID } = (await api().volumes.inspect("shop_data")).Standby!.Copy!;
      const inspect = ["volume", "inspect", "--format={{.Mountpoint}}", `waggle-copy-${ID}`];
      return standby.run(["grep", "-rah", "^order ", (await standby.docker(inspect)).trim()]);
    })
    .toContain(`order ${orders}\n`);
}

async function expectUndisturbed(): Promise<void> {
  expect(await listLostRequests()).toEqual([]);
  expect(await listSteadyTasks()).toEqual(firstTasks);
}

beforeAll(async () => {
  baseline = await buildBaseline();
  laptop = await createLaptop({ servers: ALL.length, engines: true });
  return () => laptop.close();
});

beforeEach(({ task, skip }) => {
  const hasFailed = task.file.tasks.some(({ result }) => result?.state === "fail");
  skip(hasFailed, "an earlier step has failed");
});

test("the baseline is the oldest release that nodes accept", async () => {
  await writeShop(folder(), edition);
  expect(BASELINE.release).toBe(OLDEST_RELEASE);
  expect(await oldCli("--version")).toContain(OLDEST_RELEASE);
});

test("the baseline runs a stack on three managers and a worker", async () => {
  const addMachines = async (): Promise<void> => {
    for (const name of ALL) await oldCli(`machine add root@${name}`);
  };
  await Promise.all([addMachines(), loadTestImage(laptop.servers)]);
  baselineMain = await readMain("h1");
  expect(await listUpgraded()).toEqual([]);
  await oldCli(`node update --label-add data=true ${WORKER}`);
  await deploy(oldCli, "h1");
  await oldCli(`node update --label-add data=true ${STANDBY}`);
  await writeOrder(oldCli, "h1");
  for (const { url, host, expected } of listTargets(laptop.servers)) {
    const { hostname, port, protocol, pathname } = new URL(url);
    const curl = ["curl", "-sSk", "--noproxy", "*", "--connect-to", `::${hostname}:${port}`];
    const request = () => laptop.host.run([...curl, `${protocol}//${host}${pathname}`]);
    await expect.poll(request).toBe(expected);
  }
  firstTasks = await listSteadyTasks();
  listLostRequests = startVisitors(laptop.host, laptop.servers);
  await expectUndisturbed();
});

test("a new worker, follower and CLI work with an old leader", async () => {
  const follower = await findFollower();
  expect(await newCli(`machine update --hold ${WORKER} ${follower}`)).toContain("update is held");
  expect(await listUpgraded()).toEqual([follower, WORKER]);
  await deploy(newCli, follower);
  await writeOrder(newCli, follower);
  await expectUndisturbed();
});

test("the held update reaches all machines", async () => {
  await newCli("machine update --hold");
  expect(await listUpgraded()).toEqual(ALL);
  await deploy(newCli, "h1");
  await expectUndisturbed();
});

test("an old worker, follower and CLI work with a new leader", async () => {
  const follower = await findFollower();
  await newCli(`machine update --rollback ${WORKER} ${follower}`);
  expect(await listUpgraded()).toEqual(ALL.filter((name) => ![WORKER, follower].includes(name)));
  await deploy(oldCli, follower);
  await writeOrder(oldCli, follower);
  await expectUndisturbed();
});

test("after a rollback, the baseline has all changes from the time of the hold", async () => {
  await newCli("machine update --rollback");
  expect(await listUpgraded()).toEqual([]);
  expect(await api().stacks.history("shop")).toHaveLength(edition);
  // The new release has stored this revision, with its bundle and its secret.
  await oldCli("stack rollback shop 3 --yes");
  await expectBanners(oldCli, "h1", 3);
  await expectUndisturbed();
});

test("an update without a hold is final, and encrypts the networks", async () => {
  expect((await api().swarm.inspect()).Spec.EncryptNetworks).toBeUndefined();
  expect(await newCli("machine update")).toMatch(/All machines run.*now encrypts the traffic/s);
  const tunnels = await laptop.hosts.get(WORKER).run("ip -d -o link show type vxlan".split(" "));
  expect(tunnels).toMatch(/^(.* dev wgle-.*\n?)+$/);
  expect(await listUpgraded()).toEqual(ALL);
  await expectUndisturbed();
});

test("the volume has the orders from all releases, and its standby copy gets new ones", async () => {
  await writeOrder(newCli, "h1");
  const all = Array.from({ length: orders }, (_, at) => `order ${at + 1}\n`);
  expect(await newCli("exec shop_db cat /data/orders")).toBe(all.join(""));
  await expectUndisturbed();
});
