// Stacks in whole swarms, through the Engine API.
import type { StackSpecJson, TaskSpecJson } from "@waggle/client";
import { expect, test } from "vitest";
import { type Scenario, startScenario } from "./scenario.ts";

function shop(version: number, password: string): StackSpecJson {
  const task = (secrets: readonly string[] = [], Env = [`VERSION=${version}`]): TaskSpecJson => ({
    ContainerSpec: {
      Image: "nginx",
      Env,
      Secrets: secrets.map((SecretName) => ({
        SecretName,
        SecretID: "",
        File: { Name: "password" },
      })),
    },
    Networks: [{ Target: "shop_default" }],
  });
  return {
    Name: "shop",
    Networks: [{ Name: "shop_default" }],
    Secrets: [{ Name: "shop_password", Data: btoa(password) }],
    Services: [
      {
        Spec: { Name: "shop_api", TaskTemplate: task(), Mode: { Replicated: { Replicas: 2 } } },
        DependsOn: [{ Service: "shop_db", Condition: "healthy" }],
        PreStart: [task()],
        RegistryAuth: "credentials",
      },
      { Spec: { Name: "shop_db", TaskTemplate: task(["shop_password"], []) } },
    ],
  };
}

const stackOf = (run: Scenario) => run.swarm.leader?.manager?.store.view().byName("stack", "shop");
const untilDone = (run: Scenario) =>
  run.timeUntil(() => (stackOf(run)?.deployment.state ?? "deploying") !== "deploying", 250);

test("a stack is deployed, rolled back and removed through a follower", async () => {
  const run = await startScenario(3, 0);
  const deploy = async (Spec?: StackSpecJson) => {
    await run.call(2, ({ stacks }) => stacks.deploy("shop", { Spec, Author: "ada" }));
    await untilDone(run);
  };
  await deploy(shop(1, "one"));
  const first = run.processes();
  await deploy(shop(1, "one"));
  expect(run.processes()).toEqual(first);
  await deploy(shop(1, "two"));
  expect(run.processes().filter((process) => first.includes(process))).toHaveLength(2);
  await deploy();
  expect(await run.call(3, ({ stacks }) => stacks.history("shop"))).toMatchObject([
    { Number: 1, State: "deployed", Author: "ada" },
    { Number: 2, State: "deployed" },
    { Number: 3, State: "deployed", RollbackTo: 1 },
  ]);
  const filters = { label: "com.docker.stack.namespace=shop" };
  const services = await run.call(3, (client) => client.services.list({ filters }));
  expect(services).toHaveLength(3);
  expect(JSON.stringify(services)).not.toContain("credentials");
  expect(
    run.tasks().filter(({ spec }) => spec.container.registryAuth === "credentials"),
  ).toHaveLength(3);
  await expect(
    run.call(2, (client) => client.request("POST", "/stacks/shop/deploy", { body: { Stack: {} } })),
  ).rejects.toThrow(/Stack/);
  await run.call(2, ({ stacks }) => stacks.remove("shop"));
  await run.converge();
  expect(await run.call(3, ({ stacks }) => stacks.list())).toEqual([]);
  expect(await run.call(3, ({ secrets }) => secrets.list())).toEqual([]);
  expect(run.processes()).toEqual([]);
});

test("a deployment completes although the leader dies after each of its steps", async () => {
  const run = await startScenario(3, 1);
  const jobs = new Set<string>();
  for (const version of [1, 2]) {
    const Spec = shop(version, `password ${version}`);
    await run.call(4 - version, ({ stacks }) => stacks.deploy("shop", { Spec }));
    let seen = stackOf(run)!.version - 1;
    for (;;) {
      await run.timeUntil(() => (stackOf(run)?.version ?? 0) > seen, 10);
      for (const { id, jobIteration } of run.tasks()) if (jobIteration !== undefined) jobs.add(id);
      if (stackOf(run)?.deployment.state !== "deploying") break;
      seen = stackOf(run)!.version;
      await run.restart(run.swarm.leader!.number);
    }
    expect(stackOf(run)?.deployment).toMatchObject({ number: version, state: "deployed" });
    expect(jobs.size).toBe(version);
  }
  await run.converge();
});

test.for(["is cut off", "crashes", "loses power"] as const)(
  "a migration starts once if its node %s, at any moment",
  async (fault) => {
    let starts = 0;
    const run = await startScenario(1, 2, undefined, {
      onProgram: (_host, { type }) => void (starts += Number(type === "start")),
    });
    const Placement = { Constraints: ["node.role==worker"] };
    for (const [at, state] of (["ready", "running"] as const).entries()) {
      const Env = [`VERSION=${at}`, "SIMULATED_RUN_MS=20000", "SIMULATED_EXIT_CODE=0"];
      const TaskTemplate = {
        ContainerSpec: { Image: "nginx", Env },
        RestartPolicy: { Condition: "none" },
        Placement,
      } as const;
      const Spec = { Name: "shop_migrate", Mode: { ReplicatedJob: {} }, TaskTemplate };
      starts = 0;
      await run.call(1, ({ stacks }) =>
        stacks.deploy("shop", { Spec: { Name: "shop", Services: [{ Spec }] } }),
      );
      const find = () =>
        run.tasks().find((it) => it.desiredState === "running" && it.status.state === state);
      await run.timeUntil(() => find() !== undefined, 1);
      const host = run.swarm.hosts.find(({ nodeId }) => nodeId === find()?.nodeId)!;
      // The order to start is on its way, and the node's report is not yet.
      if (state === "ready") await run.timeUntil(() => starts > 0, 1);
      if (fault === "is cut off") run.cutOff(host.number);
      else host.crash(fault === "crashes" ? "process" : "power");
      await run.advance(45_000);
      expect([starts, stackOf(run)?.deployment.state]).toEqual([1, "deploying"]);
      run.swarm.network.heal();
      if (!host.isStarted) await run.start(host.number);
      await untilDone(run);
      const outcome = fault === "loses power" ? "failed" : "deployed";
      expect([starts, stackOf(run)?.deployment.state]).toEqual([1, outcome]);
    }
  },
);

test("all hosts know the tasks of a Compose project before these are healthy", async () => {
  const run = await startScenario(1, 1);
  const Spec = {
    Name: "shop_db",
    Labels: { "waggle.compose": "true" },
    Mode: { Global: {} },
    TaskTemplate: {
      ContainerSpec: { Image: "nginx", Env: ["SIMULATED_START_MS=20000"] },
      Networks: [{ Target: "shop_default" }],
    },
  };
  const stack = { Name: "shop", Networks: [{ Name: "shop_default" }], Services: [{ Spec }] };
  await run.call(1, ({ stacks }) => stacks.deploy("shop", { Spec: stack }));
  const known = () =>
    run.swarm.hosts
      .flatMap(({ tables }) => [...tables.members.values()])
      .filter(({ replica }) => replica !== undefined)
      .map(({ ready, standby = false }) => ({ ready, standby }));
  await run.swarm.advance(5_000);
  expect(known()).toEqual(Array(4).fill({ ready: false, standby: true }));
  await untilDone(run);
  expect(known()).toEqual(Array(4).fill({ ready: true, standby: false }));
});
