import { expect, test } from "vitest";
import { refused } from "../../support/control.ts";
import { description } from "../../support/samples.ts";
import { network, replicas, service, stack, StagedStack } from "./staged-stack.ts";

async function start(): Promise<StagedStack> {
  const run = await StagedStack.start();
  for (const name of ["a", "b", "c"]) {
    await run.swarm.connect(name, { engine: { ...description().engine, networks: ["overlay"] } });
  }
  return run;
}

const inNetwork = (name: string) => ({ networks: [{ name, aliases: [] }] });
const web = (count: number, name = "back", more: Parameters<typeof network>[1] = {}) =>
  stack([service("web", "1", { ...replicas(count), ...inNetwork(name) })], {
    networks: [network(name, more)],
  });
const subnetOf = (run: StagedStack, name: string) =>
  run.swarm.store.view().byName("network", name)?.subnet;

test("the networks of a large stack have room for all services and their updates", async () => {
  const run = await start();
  const services = Array.from({ length: 130 }, (_, at) => {
    const port = { name: "", protocol: "tcp", targetPort: 80, publishMode: "ingress" } as const;
    const endpoint = { mode: "vip", ports: [{ ...port, publishedPort: 1_000 + at }] } as const;
    return service(`s${at}`, "1", { ...inNetwork("back"), endpoint });
  });
  expect(await run.deploy(stack(services, { networks: [network("back")] }))).toEqual([
    "1 deployed",
  ]);
  expect(run.running()).toHaveLength(130);
  expect([subnetOf(run, "back"), subnetOf(run, "ingress")]).toEqual([
    "10.0.0.0/22",
    "10.255.0.0/18",
  ]);
});

test("a network that is too small is refused in the plan, and a new name helps", async () => {
  const run = await start();
  await run.deploy(web(1));
  expect(subnetOf(run, "back")).toBe("10.0.0.0/24");
  const refusal = await refused(run.plan(web(242)));
  expect(refusal).toContain("network back (10.0.0.0/24) has 246 addresses");
  expect(refusal).toContain("would need 247. Nothing was changed. Give the network a new `name`");
  expect(await refused(run.submit(web(242)))).toBe(refusal);
  await run.deploy(web(241));
  expect(run.running()).toHaveLength(241);
  await run.submit(web(242, "large"));
  await run.pass(500);
  expect(subnetOf(run, "large")).toBe("10.0.4.0/22");
});

test("a subnet of the user is not enlarged", async () => {
  const run = await start();
  const spec = web(20, "back", { addressing: { subnet: "10.9.0.0/27" } });
  expect(await refused(run.plan(spec))).toContain("Give the network a larger subnet");
});

test("the advice to replace a network with a fixed subnet asks for another subnet", async () => {
  const run = await start();
  const addressing = { subnet: "10.9.0.0/27" };
  await run.deploy(web(1, "back", { addressing }));
  for (const spec of [
    web(20, "back", { addressing }),
    web(1, "back", { addressing, internal: true }),
  ]) {
    expect(await refused(run.plan(spec))).toContain("a subnet that does not overlap");
  }
  const next = web(20, "large", { addressing: { subnet: "10.8.0.0/24" }, internal: true });
  expect(await run.plan(next)).toContain("remove network back");
});
