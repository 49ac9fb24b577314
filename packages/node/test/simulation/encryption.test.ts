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
    [...tables.networks.values()].map(
      ({ encrypted, encryptionStage }) => encryptionStage ?? encrypted,
    ),
  );

test("a new swarm encrypts its networks, and a node keeps its key over a reboot", async () => {
  const run = await startScenario(1, 1);
  // The docker command leaves the field out.
  await setEncryption(run, undefined);
  await deploy(run);
  const { wireGuardKey } = run.host(2).tables;
  run.host(2).crash("power");
  await run.start(2);
  await run.converge();
  expect(encryptionOnHosts(run)).toEqual([true, true, true, true]);
  expect(run.host(2).tables.wireGuardKey).toBe(wireGuardKey);
});

test("existing networks become encrypted, and no deployment of the same stack replaces a task", async () => {
  const run = await startScenario(1, 1);
  await setEncryption(run, false);
  await deploy(run);
  const before = run.processes();
  await setEncryption(run, true);
  await run.converge();
  await deploy(run);
  await setEncryption(run, false);
  await deploy(run);
  await deploy(run, shop({ encrypted: "" }));
  expect(encryptionOnHosts(run)).toEqual(["done", "done", "done", "done"]);
  expect(before).toHaveLength(2);
  expect(run.processes()).toEqual(before);
});

test("no node sends encrypted frames while one could not deliver them", async () => {
  const run = await startScenario(1, 1);
  await setEncryption(run, false);
  await deploy(run);
  const describeStatus = async (): Promise<string> =>
    JSON.stringify(await run.call(1, (client) => client.status()));
  expect(await describeStatus()).not.toContain("plain-networks");
  run.host(2).tables.plainOnlyHosts = [run.host(1).ip];
  await setEncryption(run, true);
  await run.advance(30_000);
  expect(new Set(encryptionOnHosts(run))).toEqual(new Set(["accepting"]));
  expect(await describeStatus()).toMatch(/node-condition.*The encryption waits for host-2/);

  await setEncryption(run, false);
  await run.advance(5_000);
  expect(new Set(encryptionOnHosts(run))).toEqual(new Set([undefined]));

  await setEncryption(run, true);
  await run.advance(5_000);
  run.host(2).tables.plainOnlyHosts = [];
  await run.advance(5_000);
  expect(new Set(encryptionOnHosts(run))).toEqual(new Set(["done"]));
  expect(await describeStatus()).not.toMatch(/encrypted/);
});
