// @module-tag hosts
import { afterAll, beforeAll, expect, test } from "vitest";
import { z } from "zod";
import { nodeSchema, serviceSchema, taskSchema } from "../../src/cli/api-types.ts";
import { openStoredSwarm, type StoredSwarm } from "./open-stored-swarm.ts";
import { waitUntil } from "./wait-until.ts";

const named = z.array(z.object({ Spec: z.object({ Name: z.string() }) }));

let swarm: StoredSwarm;
beforeAll(async () => {
  swarm = await openStoredSwarm("0.1.0", ["m1", "w1"]);
});
afterAll(() => swarm.close());

test("a swarm that release 0.1.0 stored continues with all kinds of objects", async () => {
  const { client } = swarm.nodes[0]!;
  const listServices = () => client.get("/services?status=true", z.array(serviceSchema));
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
  const tasks = await client.get("/tasks", z.array(taskSchema));
  expect(tasks.find(({ ServiceID }) => ServiceID === store?.ID)?.Status.State).toBe("pending");

  expect(await client.get("/secrets", named)).toEqual([{ Spec: { Name: "key" } }]);
  expect(await client.get("/configs", named)).toEqual([{ Spec: { Name: "settings" } }]);
  const networks = await client.get("/networks", z.array(z.object({ Name: z.string() })));
  expect(networks).toContainEqual({ Name: "back" });
  const nodes = await client.get("/nodes", z.array(nodeSchema));
  expect(nodes.find(({ Spec }) => Spec.Role === "worker")?.Spec.Labels).toEqual({ zone: "b" });
});
