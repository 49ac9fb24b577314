// The swarm's setting that encrypts all networks, through the Engine API.
import type { StackSpecJson } from "@waggle/client";
import { expect, test } from "vitest";
import { type Scenario, startScenario } from "./scenario.ts";

function shop(Options: Record<string, string> = {}): StackSpecJson {
  const TaskTemplate = {
    ContainerSpec: { Image: "nginx" },
    Networks: [{ Target: "shop_default" }],
  };
  const EndpointSpec = { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] };
  return {
    Name: "shop",
    Networks: [{ Name: "shop_default", Options }],
    Services: [{ Spec: { Name: "shop_web", TaskTemplate, EndpointSpec, Mode: { Global: {} } } }],
  };
}

async function deploy(run: Scenario, Spec = shop()): Promise<void> {
  await run.call(1, ({ stacks }) => stacks.deploy("shop", { Spec }));
  await run.advance(30_000);
  await run.converge();
}

const setEncryption = (run: Scenario, EncryptNetworks: boolean | undefined): Promise<void> =>
  run.call(1, ({ swarm }) => swarm.update((spec) => ({ ...spec, EncryptNetworks })));

/** Whether each network of each host is encrypted. */
const encryptionOnHosts = ({ swarm }: Scenario): unknown[] =>
  swarm.hosts.flatMap(({ tables }) =>
    [...tables.networks.values()].map(({ encrypted }) => encrypted),
  );

test("the networks of a stack and the ingress network are encrypted, also after a reboot", async () => {
  const run = await startScenario(1, 1);
  await setEncryption(run, true);
  // The docker command leaves the field out.
  await setEncryption(run, undefined);
  await deploy(run);
  run.host(2).crash("power");
  await run.start(2);
  await run.converge();
  expect(encryptionOnHosts(run)).toEqual([true, true, true, true]);
});

test("existing networks become encrypted, and no deployment of the same stack replaces a task", async () => {
  const run = await startScenario(1, 1);
  await deploy(run);
  const before = run.processes();
  await setEncryption(run, true);
  await run.converge();
  await deploy(run);
  await setEncryption(run, false);
  await deploy(run);
  await deploy(run, shop({ encrypted: "" }));
  expect(encryptionOnHosts(run)).toEqual([true, true, true, true]);
  expect(before).toHaveLength(2);
  expect(run.processes()).toEqual(before);
});
