import { appendFile, cp, readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import type { NodeJson, TaskJson } from "@waggle/client";
import { createLaptop, type Laptop, loadShopImages, waitUntil } from "@waggle/local-swarm/testing";
import type { Host } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

const EXAMPLE = resolve(import.meta.dirname, "../../../../../examples/shop");
const MONITORING = resolve(import.meta.dirname, "../../../../../docs/MONITORING.md");
const programs = ["sshd", "sudo", "nft", "conntrack", "curl", "nginx", "redis-server"];
const timeoutMs = 200_000;
/** For polls that run a command over ssh, which keeps one core busy for half a second. */
const RARELY = { interval: 2_000 };

/**
 * The story of docs/GET-STARTED.md. Only the laptop has the public images, and there is no
 * registry.
 */
describe("examples/shop, from a laptop to three hosts", { tags: ["engines", ...programs] }, () => {
  let laptop: Laptop;
  let cwd: string;

  beforeAll(async () => {
    laptop = await createLaptop({ servers: 3, engines: true });
    cwd = join(laptop.host.directory, "shop");
    await cp(EXAMPLE, cwd, { recursive: true });
    await loadShopImages({ all: [laptop.host] });
  });

  afterAll(() => laptop.close());

  const run = (line: string): Promise<string> => laptop.run(line.split(" "), { cwd, timeoutMs });
  const json = async <T>(line: string) => JSON.parse(await run(`${line} --json`)) as T[];
  const startDeploy = () => laptop.start(["deploy", "--yes"], { cwd, timeoutMs });
  const ask = async ({ address }: Host, path: string, ...flags: string[]): Promise<unknown> =>
    JSON.parse(
      await laptop.host.run(["curl", "-fsSm5", ...flags, `http://${address}:8080${path}`]),
    );
  const edit = async (file: string, from: string, to: string): Promise<void> =>
    writeFile(join(cwd, file), (await readFile(join(cwd, file), "utf8")).replace(from, to));
  const findHost = async (matches: (node: NodeJson) => boolean): Promise<Host> =>
    laptop.hosts.get((await json<NodeJson>("node ls")).find(matches)!.Description.Hostname!);
  const findLeader = () => findHost(({ ManagerStatus }) => ManagerStatus?.Leader === true);
  const databaseTasks = async () =>
    (await json<TaskJson>("service ps shop_database")).filter(
      ({ Status }) => Status.State === "running",
    );
  const findDatabase = async (): Promise<Host> => {
    const [task] = await databaseTasks();
    return findHost(({ ID }) => ID === task!.NodeID);
  };

  test("runs with Compose", { tags: ["docker-compose"] }, async () => {
    const env = { DOCKER_HOST: `unix://${laptop.host.engineSocket}` };
    const compose = (...args: string[]) =>
      laptop.host.run(["docker-compose", "--project-directory", cwd, ...args], { env, timeoutMs });
    await compose("up", "--wait");
    expect(await ask(laptop.host, "/")).toMatchObject({ catalogue: ["honey", "candles"] });
    await compose("kill");
  });

  // It installs three machines and ships all images. Beside other tests, that takes over four
  // minutes.
  test("three commands make a swarm, and one deploys the shop", async () => {
    for (const { name } of laptop.servers) await run(`machine add deploy@${name}`);
    // So that the leader does not get the database, and can stay away in the next test.
    const { name } = await findLeader();
    await run(`node update --availability pause ${name}`);
    expect(await run("deploy --yes")).toMatch(/^shop_web answers at http:\/\/[\d.]+:8080\//m);
    await run(`node update --availability active ${name}`);
    await waitUntil("an order", () => ask(laptop.servers[1]!, "/orders", "--data", "honey"));
    await expect
      .poll(() => ask(laptop.servers[2]!, "/"))
      .toMatchObject({ packed: 1, catalogue: ["honey", "candles"] });
    expect(await run("deploy --yes")).toContain("No changes");
    await expect.poll(() => run("volume ls"), RARELY).toMatch(/^shop_data .* \w+, \d+ \w+ old/m);
  }, 600_000);

  test("the commands of docs/MONITORING.md that only read work as printed", async () => {
    const page = await readFile(MONITORING, "utf8");
    const reads = /^swarm-node (status(?!.*--exit-code)|service (ls|logs)|explain|top|info)\b.*/gm;
    const lines = page.match(reads) ?? [];
    expect(await laptop.shell(lines.join("\n"), { cwd, timeoutMs })).toContain(
      "service shop_web: ",
    );
  });

  test("new code and a new secret are deployed although the leader is killed", async () => {
    await edit("api.ts", "    packed,\n", "    packed,\n    isNew: true,\n");
    await edit(".env", "=example", "=another-password");
    const leader = await findLeader();
    const deploying = startDeploy();
    await expect.poll(() => deploying.errors()).toContain("shop_migrate: ");
    await killNode(leader);
    // The deployment waits for the node, if that has the database or the migration.
    await run(`machine add deploy@${leader.name}`);
    const { code, stdout, stderr } = await deploying.result;
    expect(code, stdout + stderr).toBe(0);
    expect(stdout + stderr).not.toContain("another-password");
    await expect.poll(() => ask(leader, "/")).toMatchObject({ isNew: true, orders: 1 });
    expect(await json("stack history")).toMatchObject([{ Number: 1 }, { State: "deployed" }]);
    expect(stdout).not.toContain("update service shop_web");
  });

  test("a broken version is rolled back, with its error", async () => {
    await appendFile(join(cwd, "api.ts"), 'throw new Error("out of honey");\n');
    const { code, stderr } = await startDeploy().result;
    expect(stderr).toMatch(/shop_api failed: [^]*out of honey[^]*is back at revision 2/);
    expect(stderr).toMatch(/^shop_api failed: /m);
    expect(code).toBe(1);
    expect(await ask(laptop.servers[0]!, "/")).toMatchObject({ isNew: true });
  });

  test("the database waits for its drained node, and has the orders after a move", async () => {
    const source = await findDatabase();
    const target = laptop.servers.find((host) => host !== source)!;
    await run(`node update --availability drain ${source.name}`);
    await expect
      .poll(() => run("explain service shop_database"), RARELY)
      .toContain("volume move shop_data");
    await expect.poll(databaseTasks, RARELY).toEqual([]);
    await run(`volume move shop_data ${target.name}`);
    await expect.poll(() => ask(target, "/orders/1")).toMatchObject({ item: "honey" });
  });
});

async function killNode(host: Host): Promise<void> {
  for (const pid of await host.processes()) {
    const command = await readFile(`/proc/${pid}/cmdline`, "utf8").catch(() => "");
    if (command.includes("main.js\0run\0")) process.kill(pid, "SIGKILL");
  }
}
