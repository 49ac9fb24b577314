// What a node keeps of its networks and secrets for a restart or a reboot.
import { expect, test } from "vitest";
import { DATA_DIRECTORY } from "../../src/testing/host.ts";
import { type Scenario, startScenario } from "./scenario.ts";

const FOLDER = `${DATA_DIRECTORY}/agent/dependencies`;

/** Host 1 is the manager. Both hosts run a task with a secret, a published port and a route. */
async function startShop(): Promise<{ readonly run: Scenario; readonly secretId: string }> {
  const run = await startScenario(1, 1);
  const secret = { Name: "password", Data: btoa("honey") };
  const { ID: secretId } = await run.call(1, ({ secrets }) => secrets.create(secret));
  const File = { Name: "password", UID: "0", GID: "0", Mode: 0o444 };
  const Secrets = [{ SecretID: secretId, SecretName: "password", File }];
  await run.call(1, ({ services }) =>
    services.create({
      Name: "web",
      Labels: { "waggle.route.host": "shop.localhost", "waggle.route.port": "80" },
      TaskTemplate: { ContainerSpec: { Image: "nginx", Secrets } },
      Mode: { Global: {} },
      EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] },
    }),
  );
  await run.advance(10_000);
  expect(run.processes()).toHaveLength(2);
  return { run, secretId };
}

function tablesOf(run: Scenario, host: number) {
  const { networks, members, services } = run.host(host).tables;
  return {
    networks: new Map(networks),
    members: new Set(members.keys()),
    services: new Map(services),
  };
}

/** Cuts the power to read them. */
async function secretsOnDisk(run: Scenario, host: number): Promise<string> {
  run.host(host).crash("power");
  const files = run.host(host).disk.byHand();
  const textsIn = async (folder: string): Promise<string[]> =>
    Promise.all((await files.list(folder)).map((name) => files.read(`${folder}/${name}`)));
  const generations = await files.list(`${FOLDER}/secrets`);
  return (
    await Promise.all(generations.map((name) => textsIn(`${FOLDER}/secrets/${name}`)))
  ).join();
}

test("without managers, a restart keeps networks and secrets, and a reboot only networks", async () => {
  const { run, secretId } = await startShop();
  const before = tablesOf(run, 2);
  expect(before.services.size).toBe(1);
  run.kill(1, 2);
  run.host(2).tables.clear();
  await run.start(2);
  await run.advance(3_000);
  expect(tablesOf(run, 2)).toEqual(before);
  expect(await run.host(2).tasks.holdsSecret(secretId)).toBe(true);

  const text = await secretsOnDisk(run, 2);
  expect(text).toContain("PRIVATE KEY");
  expect(text).not.toContain(btoa("honey"));
  await run.start(2);
  await run.advance(15_000);
  expect(tablesOf(run, 2)).toEqual(before);
  expect(await run.host(2).tasks.holdsSecret(secretId)).toBe(false);
});

test("trusted proxies and a drain survive a reboot without managers", async () => {
  const { run } = await startShop();
  const trustedProxies = { subnets: ["192.0.2.0/28"], proxyProtocol: "required" } as const;
  await run.changeSwarm({ trustedProxies });
  await run.changeNode(2, { availability: "drain" });
  await run.advance(10_000);
  run.kill(1);
  run.host(2).crash("power");
  Object.assign(run.host(2).tables, { proxies: undefined, isDraining: false });
  await run.start(2);
  await run.advance(15_000);
  expect(run.host(2).tables).toMatchObject({ proxies: trustedProxies, isDraining: true });
});

test("the health check passes through a restart, and fails on a node that was removed", async () => {
  const { run } = await startShop();
  const { tables } = run.host(2);
  const passes = (): boolean => tables.routes.size > 0 && !tables.isDraining;
  await run.settle(run.host(2).stop());
  expect(passes()).toBe(true);
  await run.start(2);
  await run.advance(15_000);
  expect(passes()).toBe(true);
  const { id } = run.node(2);
  await run.call(1, ({ nodes }) => nodes.remove(id, { force: true }));
  await run.advance(15_000);
  // With --keep-tasks-when-removed, it would keep its routes.
  expect(tables.isDraining).toBe(true);
});

test("a node does not use its stored networks if managers answer", async () => {
  const { run } = await startShop();
  await run.restart(2);
  await run.advance(15_000);
  run.host(2).crash("power");
  await run.call(1, ({ services }) => services.remove("web"));
  await run.start(2);
  await run.advance(15_000);
  expect(run.logOf(2)).not.toContain("continuing with the stored");
  expect(run.host(2).tables.services.size).toBe(0);
});

test("a node that was removed while it was off deletes them", async () => {
  const { run } = await startShop();
  const { id } = run.node(2);
  run.host(2).crash("power");
  await run.call(1, ({ nodes }) => nodes.remove(id, { force: true }));
  await run.advance(60_000);
  await run.start(2);
  await run.advance(15_000);
  expect(await run.settle(run.host(2).disk.list(FOLDER))).toEqual([]);
  expect(run.host(2).tables.services.size).toBe(0);
});

test("autolock removes the keys of routes from a manager's disk", async () => {
  const { run } = await startShop();
  await run.changeSwarm({ autolock: true });
  await run.advance(10_000);
  const text = await secretsOnDisk(run, 1);
  expect(text).toContain("shop.localhost");
  expect(text).not.toContain("PRIVATE KEY");
});
