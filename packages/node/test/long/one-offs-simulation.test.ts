// One-off commands in whole swarms, with the real client.
import {
  type Client,
  createClient,
  type OneOff,
  type OneOffConfigJson,
  type StackSpecJson,
} from "@waggle/client";
import { isOneOff } from "@waggle/swarm-state/internal";
import { expect, test, vi } from "vitest";
import { type Scenario, startScenario } from "../simulation/scenario.ts";

const secret = (SecretName: string) => ({ SecretName, SecretID: "", File: { Name: "key" } });

function shop(version: number, Replicas = 1): StackSpecJson {
  const ContainerSpec = {
    Image: "nginx",
    Args: ["serve"],
    Env: [`VERSION=${version}`, "MODE=server"],
    Secrets: [secret("shop_key")],
    Mounts: [
      { Type: "volume", Source: "shop_data-{{.Task.Slot}}", Target: "/data" },
      { Type: "bind", Source: "/srv/shop", Target: "/srv" },
    ] as const,
  };
  const Spec = {
    Name: "shop_web",
    Labels: {
      "waggle.pin-volumes": "true",
      "waggle.route.host": "shop.test",
      "waggle.route.port": "80",
      "waggle.route.tls": "false",
    },
    Mode: { Replicated: { Replicas } },
    EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] },
    TaskTemplate: {
      ContainerSpec,
      Networks: [{ Target: "shop_default", Aliases: ["web"] }],
    },
  };
  const Secrets = [{ Name: "shop_key", Data: btoa(`key ${version}`) }];
  return { Name: "shop", Networks: [{ Name: "shop_default" }], Secrets, Services: [{ Spec }] };
}

const viewOf = (run: Scenario) => run.swarm.leader!.manager!.store.view();
const taskOf = (run: Scenario) => run.tasks().find(({ service }) => isOneOff(service));
const runs = (run: Scenario, id = "") => run.processes().some((each) => each.endsWith(`:${id}`));

async function deploy(run: Scenario, Spec: StackSpecJson): Promise<void> {
  await run.call(run.swarm.leader!.number, ({ stacks }) => stacks.deploy("shop", { Spec }));
  await run.timeUntil(() => viewOf(run).byName("stack", "shop")?.deployment.state === "deployed");
}

async function openShop(managers: number): Promise<Scenario> {
  const run = await startScenario(managers, 2);
  for (let number = 1; number <= managers; number++) {
    await run.changeNode(number, { availability: "pause" });
  }
  await deploy(run, shop(1));
  return run;
}

/** Resolves when the command runs. */
async function start(
  run: Scenario,
  client: Client,
  runMs: number,
  more: Partial<OneOffConfigJson> = {},
): Promise<OneOff> {
  const Env = [`SIMULATED_RUN_MS=${runMs}`, "SIMULATED_EXIT_CODE=3", "MODE=once"];
  const started = client.once({ Service: "shop_web", Cmd: ["migrate"], Env, ...more });
  // Nodes load the code for the streams on demand. Virtual time must not run ahead meanwhile.
  await run.timeUntil(async () => {
    await vi.dynamicImportSettled();
    return taskOf(run)?.status.state === "running";
  });
  return run.settle(started);
}

function timerOf({ swarm }: Scenario, delayMs: number, call: () => void): () => void {
  let isCancelled = false;
  void swarm.sleep(delayMs).then(() => isCancelled || call());
  return () => void (isCancelled = true);
}

/**
 * A client that uses the first of these managers that runs, as a context does. Without any, the
 * laptop is gone.
 */
function laptop(run: Scenario, managers: readonly number[]): Client {
  const { swarm } = run;
  return createClient({
    connect: () => run.host(managers.find((number) => run.host(number).isRunning) ?? 0).connect(),
    clock: { now: () => swarm.nowMs, setTimer: (delayMs, call) => timerOf(run, delayMs, call) },
  });
}

test("a command has the settings and the data of its service, but not its names, ports and routes", async () => {
  const run = await openShop(1);
  const [web] = run.tasks();
  const pins = [...viewOf(run).list("volume")].map(({ name }) => name);
  await deploy(run, shop(1, 0));
  const oneOff = await start(run, run.host(1).client, 5_000);
  const { spec, nodeId, serviceId } = taskOf(run)!;
  expect(nodeId).toBe(web!.nodeId);
  expect(spec.container).toMatchObject({
    args: ["migrate"],
    env: ["VERSION=1", "SIMULATED_RUN_MS=5000", "SIMULATED_EXIT_CODE=3", "MODE=once"],
    secrets: web!.spec.container.secrets,
    mounts: [{ source: "shop_data-1" }, { source: "/srv/shop" }],
    healthCheck: { test: ["NONE"] },
  });
  expect(spec.networks).toMatchObject([{ aliases: [] }]);
  const { ports = [], routes = [] } = viewOf(run).get("service", serviceId)!.endpoint ?? {};
  expect([...ports, ...routes]).toEqual([]);
  expect(await run.settle(oneOff.exitCode())).toBe(3);
  await run.converge();
  expect([...viewOf(run).list("volume")].map(({ name }) => name)).toEqual(pins);
});

test("a command outlasts a deployment and the death of its leading manager", async () => {
  const run = await openShop(3);
  const leader = run.swarm.leader!.number;
  const oneOff = await start(run, laptop(run, [leader, 1, 2, 3]), 200_000);
  const exitCode = oneOff.exitCode();
  const { id } = taskOf(run)!;
  await deploy(run, shop(2));
  expect((await run.call(1, ({ stacks }) => stacks.inspect("shop"))).Services).toHaveLength(1);
  run.kill(leader);
  await run.advance(100_000);
  expect(runs(run, id)).toBe(true);
  await run.advance(100_000);
  expect(await run.settle(exitCode)).toBe(3);
});

test("a new leader removes the command of a laptop that has vanished, with its network and secret", async () => {
  const run = await openShop(3);
  const managers = [1, 2, 3];
  const client = laptop(run, managers);
  const TaskTemplate = {
    ContainerSpec: { Image: "nginx", Secrets: [secret("shop_tools")] },
    Networks: [{ Target: "shop_tools" }, { Target: "shop_default" }],
  };
  const Stack = {
    Name: "shop",
    Services: [{ Spec: { Name: "shop_tools", TaskTemplate } }],
    Networks: [{ Name: "shop_tools" }, { Name: "shop_default" }],
    Secrets: [{ Name: "shop_tools", Data: btoa("x") }],
  };
  const names = () =>
    [...viewOf(run).list("network"), ...viewOf(run).list("secret")].map(({ spec }) => spec.name);
  const before = names();
  await start(run, client, 1e9, { Service: "shop_tools", Stack });
  expect(names()).toHaveLength(before.length + 2);
  const plan = await run.call(1, ({ stacks }) => stacks.plan("shop", { Spec: shop(1) }));
  expect(plan.Changes).toEqual([]);
  managers.length = 0;
  client.close();
  await run.restart(run.swarm.leader!.number);
  await run.advance(70_000);
  expect(taskOf(run)).toBeUndefined();
  await run.converge();
  expect(names()).toEqual(before);
});

test("a command whose node is lost does not run again", async () => {
  const run = await openShop(1);
  const oneOff = await start(run, run.host(1).client, 1e9);
  const failure = oneOff.exitCode().catch(String);
  const { id, nodeId } = taskOf(run)!;
  const host = run.swarm.hosts.find((each) => each.nodeId === nodeId)!;
  host.crash("power");
  await run.advance(20_000);
  expect(run.tasks().filter(({ service }) => isOneOff(service))).toMatchObject([{ id }]);
  await run.advance(40_000);
  expect(await run.settle(failure)).toContain("was lost with its node");
  await run.start(host.number);
  await run.converge();
});

test("the removal of its stack ends a command, and the client learns that", async () => {
  const run = await openShop(1);
  const oneOff = await start(run, run.host(1).client, 1e9);
  const failure = oneOff.output[Symbol.asyncIterator]().next().catch(String);
  await run.call(1, ({ stacks }) => stacks.remove("shop"));
  expect(await run.settle(failure)).toMatch(/shop_web-once-\w+ was removed/);
  await run.converge();
  expect(run.processes()).toEqual([]);
});

test("a command that fits on no node fails with the reason, and is removed", async () => {
  const run = await openShop(1);
  for (const number of [2, 3]) await run.changeNode(number, { availability: "pause" });
  const failure = run.host(1).client.once({ Service: "shop_web" }).catch(String);
  await run.advance(35_000);
  expect(await run.settle(failure)).toMatch(/has not started within 30 s: no suitable node/);
  expect(taskOf(run)).toBeUndefined();
});
