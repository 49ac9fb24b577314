// @module-tag hosts
import { waitUntil } from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { openStoredSwarm, type StoredSwarm } from "./open-stored-swarm.ts";

let swarm: StoredSwarm;
beforeAll(async () => {
  swarm = await openStoredSwarm("0.1.0", ["m1", "w1"]);
});
afterAll(() => swarm.close());

test("a swarm that release 0.1.0 stored continues with all kinds of objects", async () => {
  const { client } = swarm.nodes[0]!;
  const listServices = () => client.services.list({ status: true });
  await swarm.runningAgain("web", 2);
  await waitUntil(
    "all tasks to run that can",
    async () => {
      const services = await listServices();
      const running = services.map((one) => [one.Spec.Name, one.ServiceStatus?.RunningTasks]);
      const wanted = { everywhere: 2, store: 0, web: 2 };
      return JSON.stringify(running.sort()) === JSON.stringify(Object.entries(wanted)) || undefined;
    },
    { describe: async () => JSON.stringify(await listServices()) },
  );
  const store = (await listServices()).find(({ Spec }) => Spec.Name === "store");
  expect(store?.Spec.TaskTemplate).toMatchObject({
    ContainerSpec: {
      Image: "redis:7",
      Secrets: [{ SecretName: "key" }],
      Configs: [{ ConfigName: "settings" }],
    },
    Placement: { Constraints: ["node.labels.zone==a"] },
  });
  const tasks = await client.tasks.list();
  expect(tasks.find(({ ServiceID }) => ServiceID === store?.ID)?.Status.State).toBe("pending");

  expect(await client.secrets.list()).toMatchObject([{ Spec: { Name: "key" } }]);
  expect(await client.configs.list()).toMatchObject([{ Spec: { Name: "settings" } }]);
  const networks = await client.networks.list();
  expect(networks.map(({ Name }) => Name)).toContain("back");
  const nodes = await client.nodes.list();
  expect(nodes.find(({ Spec }) => Spec.Role === "worker")?.Spec.Labels).toEqual({ zone: "b" });
});

test("its nodes change from the shared secret to certificates", async () => {
  const { client } = swarm.nodes[0]!;
  await waitUntil("the change to certificates", async () => {
    const { CertificateUpgrade: stage } = await client.swarm.inspect();
    return stage === "switching" || stage === "late-nodes" || undefined;
  });
});
