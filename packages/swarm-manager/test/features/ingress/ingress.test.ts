import type { AddressPool, NetworkSpec, ServiceSpec } from "@waggle/swarm-state";
import { clusterOf } from "@waggle/swarm-state/internal";
import { describe, expect, test } from "vitest";
import { createIngressReconciler } from "../../../src/features/ingress/reconciler.ts";
import { silentLogger } from "../../../src/logger.ts";
import { startReconcilers } from "../../../src/loop/reconcilers.ts";
import { spec, StagedSwarm } from "../../explain/staged-swarm.ts";
import { AddressSwarm, engineNode } from "../../planner/address-swarm.ts";
import { refused } from "../../support/control.ts";
import { description } from "../../support/samples.ts";
import { startAlertedSwarm } from "../alerts/alerted-swarm.ts";
import { routeLabels } from "../routes/support.ts";
import { network, replicas, service, stack, StagedStack } from "../stacks/staged-stack.ts";

const GROW = "`swarm-node network grow-ingress`";
const KEY = Buffer.alloc(32).toString("base64");
const PORT = { name: "", protocol: "tcp", targetPort: 80, publishMode: "ingress" } as const;
const endpoint = { mode: "vip", ports: [{ ...PORT, publishedPort: 8080 }] } as const;
const web = (count: number): ServiceSpec => spec(count, {}, { endpoint });

const overlay = () => ({
  engine: { ...description().engine, networks: ["overlay", "ipv6"], wireGuardKey: KEY },
});

/** Gives a swarm with three nodes an ingress network, by default one with 22 addresses. */
async function withIngress(swarm: StagedSwarm, more: Partial<NetworkSpec> = {}) {
  for (const name of ["a", "b", "c"]) await swarm.connect(name, overlay());
  const addressing = { subnet: "10.9.0.0/27" };
  await swarm.api.createNetwork({
    spec: network("ingress", { ingress: true, addressing, ...more }),
  });
  const context = { store: swarm.store, clock: swarm.clock, logger: silentLogger };
  startReconcilers([createIngressReconciler(context)], context);
  return swarm;
}

const start = async (more?: Partial<NetworkSpec>) => withIngress(await StagedSwarm.start(), more);
const grow = (swarm: StagedSwarm, subnet = "") => swarm.api.growIngress({ subnet });
const subnetsOf = ({ store }: StagedSwarm) =>
  [...store.view().list("network")].map(({ subnet }) => subnet).sort();
const running = (swarm: StagedSwarm) =>
  swarm.tasks().filter(({ status }) => status.state === "running");

async function setPool({ store }: StagedSwarm, addressPool: AddressPool): Promise<void> {
  await store.update((tx) => tx.update({ ...clusterOf(tx)!, addressPool }));
}

describe("a new ingress network", () => {
  test("takes 1,000 services with a route, and a published port on 2,000 nodes", async () => {
    const swarm = new AddressSwarm(1);
    await swarm.initialise(...Array.from({ length: 2_000 }, (_, at) => engineNode(`n${at}x`)));
    await swarm.api.createService({ spec: { ...web(1), mode: { type: "global" } } });
    for (let at = 0; at < 1_000; at++) {
      const labels = routeLabels({ host: `site${at}.test` });
      await swarm.api.createService({ spec: spec(1, {}, { name: `site${at}`, labels }) });
    }
    const wanted = 2_000 + (1 + 2_000) + 2 * 1_000;
    await swarm.plan(0, 1_000);
    expect(new Set(swarm.addressesInUse()).size).toBe(wanted);
  });

  test.for([
    [undefined, "10.255.0.0/18"],
    ["172.16.0.0/12", "172.16.0.0/18"],
    ["10.60.0.0/16", "10.60.0.0/20"],
    ["10.60.0.0/22", "10.60.0.0/24"],
  ] as const)("in the pool %s is %s", async ([pool, subnet]) => {
    const swarm = await StagedSwarm.start();
    if (pool !== undefined) await setPool(swarm, { subnets: [pool], networkBits: 24 });
    await swarm.deploy(web(0));
    expect(subnetsOf(swarm)).toEqual([subnet]);
  });

  test("avoids the networks of the machines", async () => {
    const swarm = await StagedSwarm.start();
    const hostRoutes = [{ subnet: "10.255.3.0/24", device: "eth0", isDirect: true }];
    await swarm.connect("a", { hostRoutes });
    await swarm.deploy(web(0));
    expect(subnetsOf(swarm)).toEqual(["10.255.64.0/18"]);
  });

  test("stays at the end of the default pool if the machines use 10.255.0.0/16", async () => {
    const swarm = await StagedSwarm.start();
    const hostRoutes = [{ subnet: "10.255.0.0/16", device: "eth0", isDirect: true }];
    await swarm.connect("a", { hostRoutes });
    await swarm.deploy(web(0));
    expect(subnetsOf(swarm)).toEqual(["10.248.0.0/18"]);
  });
});

describe("an ingress network that fills up", () => {
  test("is named by warnings, explanations and an alert, until it has grown", async () => {
    const { swarm, wait, posted } = await startAlertedSwarm();
    const id = await (await withIngress(swarm)).deploy(web(13));
    const said = async () => [
      (await swarm.api.getServiceWarnings(id)).join(),
      await swarm.explain("service"),
    ];
    expect((await said()).join()).not.toContain(GROW);
    await swarm.deploy(web(14));
    for (const text of await said()) expect(text).toMatch(/80% of its 22 addresses.*grow-ingress/s);
    await wait(70);
    await grow(swarm);
    await wait(70);
    expect((await said()).join()).not.toContain(GROW);
    expect(posted()).toEqual(["+the swarm", "-the swarm"]);
  });

  test("is named by the plan, and the command of its refusal helps", async () => {
    const run = await StagedStack.start();
    await withIngress(run.swarm);
    const shop = (count: number) => stack([service("web", "1", { ...replicas(count), endpoint })]);
    expect((await run.plan(shop(17))).join()).toContain(GROW);
    await run.deploy(shop(17));
    expect(await refused(run.plan(shop(40)))).toContain(GROW);
    await grow(run.swarm);
    expect(await run.deploy(shop(40))).toEqual(["1 deployed", "2 deployed"]);
    expect(run.created).toHaveLength(40);
  });
});

describe("growing", () => {
  test("replaces no task, and the retired network goes with its last one", async () => {
    const swarm = await start();
    await swarm.deploy(web(3));
    const before = running(swarm);
    const { id } = await grow(swarm);
    expect(await refused(swarm.api.removeNetwork({ id }))).toContain("depends on it");
    await swarm.deploy(web(3));
    const virtualAddresses = () =>
      swarm.store.view().byName("service", "web")?.endpoint?.virtualAddresses;
    expect(virtualAddresses()).not.toMatchObject([{ networkId: id }]);
    await swarm.pass(20_000);
    expect(virtualAddresses()).toMatchObject([{ networkId: id }]);
    expect(swarm.node("b").addresses).toHaveLength(2);
    // The first route raises the version of the spec, so its tasks are compared with it.
    await swarm.deploy({ ...web(3), labels: routeLabels({ port: "80" }) });
    await swarm.pass(20_000);
    expect(running(swarm)).toEqual(before);

    await swarm.deploy({ ...web(3), task: { ...web(3).task, forceUpdate: 1 } });
    await swarm.pass(60_000, 60);
    expect(swarm.node("b").addresses).toMatchObject([{ networkId: id }]);
    // The containers of ended tasks still have the subnet.
    expect(subnetsOf(swarm)).toContain("10.9.0.0/27");
    await swarm.api.removeService({ id: before[0]!.serviceId });
    await swarm.pass(20_000);
    expect(subnetsOf(swarm)).toEqual(["10.255.0.0/18"]);
  });

  test("starts the tasks that waited for an address, and reports a full retired network", async () => {
    const swarm = await start();
    await swarm.deploy(web(30));
    expect(running(swarm)).toHaveLength(18);
    expect(
      await refused(swarm.deploy(spec(1, {}, { name: "x", labels: routeLabels({}) }))),
    ).toContain(GROW);
    await grow(swarm);
    await swarm.pass(20_000);
    expect(running(swarm)).toHaveLength(30);
    await swarm.join("d", overlay());
    await swarm.pass();
    expect(await swarm.explain("service")).toContain("service update --force web");
  });

  test("keeps the name, the options, encryption and IPv6", async () => {
    const driver = { name: "overlay", options: { encrypted: "" } } as const;
    const kept = { name: "edge", driver, encrypted: true, ipv6: true };
    const swarm = await start({ ...kept, ipv6Subnet: "fd00:1::/120" });
    const next = await grow(swarm, "10.61.0.0/20");
    expect(next).toMatchObject({ spec: kept, subnet: "10.61.0.0/20" });
    expect(next.ipv6Subnet).toMatch(/^fd.*\/64$/);
  });

  test("is refused without a change if it cannot work", async () => {
    expect(await refused(grow(await StagedSwarm.start()))).toContain("no ingress network yet");
    const swarm = await start({ addressing: { subnet: "10.9.0.0/24" } });
    await setPool(swarm, { subnets: ["10.9.0.0/23"], networkBits: 24 });
    expect(await refused(grow(swarm))).toContain("outside of the pool with --subnet");
    expect(await refused(grow(swarm, "10.8.0.0/25"))).toContain("smaller than the current");
    expect(await refused(grow(swarm, "10.9.0.0/20"))).toContain("overlaps network ingress");
    expect(await refused(grow(swarm, "large"))).toContain("invalid subnet");
    expect(subnetsOf(swarm)).toEqual(["10.9.0.0/24"]);
  });
});
