// @module-tag hosts
import { afterAll, beforeAll, expect, test } from "vitest";
import { openStoredSwarm, type StoredSwarm } from "./open-stored-swarm.ts";

let swarm: StoredSwarm;
beforeAll(async () => {
  swarm = await openStoredSwarm("state-5", ["m1", "w1"]);
});
afterAll(() => swarm.close());

test("a stored swarm keeps its published processes and its encrypted network", async () => {
  const { client } = swarm.nodes[0]!;
  await swarm.runningAgain("web", 2);
  expect(await client.services.inspect("web")).toMatchObject({
    Spec: { TaskTemplate: { ContainerSpec: { Secrets: [{ SecretName: "key" }] } } },
    Endpoint: { Ports: [{ PublishedPort: 8080, TargetPort: 3000 }] },
  });
  expect(await client.networks.inspect("back")).toMatchObject({
    Attachable: true,
    EnableIPv6: true,
    Options: { encrypted: "" },
  });
});
