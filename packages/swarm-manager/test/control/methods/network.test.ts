import type { NetworkSpec, PortConfig, ServiceSpec, SwarmStore } from "@waggle/swarm-state";
import { beforeEach, describe, expect, test } from "vitest";
import { type ControlApi, initialiseCluster } from "../../../src/index.ts";
import { openControl, refused } from "../../support/control.ts";
import { create } from "../../support/open-store.ts";
import { createIds, idOf, node, serviceSpec, task } from "../../support/samples.ts";

let api: ControlApi;
let store: SwarmStore;

beforeEach(async () => {
  ({ api, store } = openControl());
  await initialiseCluster(store, {
    node: { id: idOf("m1"), raftId: 1, address: "10.0.0.1:1", availability: "active" },
    newId: createIds(),
  });
});

const networkSpec = (name: string, change: Partial<NetworkSpec> = {}): NetworkSpec => ({
  name,
  labels: {},
  driver: { name: "overlay", options: {} },
  internal: false,
  attachable: false,
  ingress: false,
  ...change,
});

const port = (change: Partial<PortConfig> = {}): PortConfig => ({
  name: "",
  protocol: "tcp",
  targetPort: 80,
  publishedPort: 8080,
  publishMode: "ingress",
  ...change,
});

const published = (name: string, ...ports: PortConfig[]): ServiceSpec =>
  serviceSpec(name, { endpoint: { mode: "vip", ports } });

describe("networks", () => {
  test("get their own subnet and VXLAN id", async () => {
    const front = await api.createNetwork({ spec: networkSpec("front") });
    const back = await api.createNetwork({ spec: networkSpec("back") });
    expect([front, back]).toMatchObject([
      { subnet: "10.0.0.0/24", engineRange: "10.0.0.248/29" },
      { subnet: "10.0.1.0/24" },
    ]);
    expect(front.vxlanId).not.toBe(back.vxlanId);
    await api.removeNetwork({ id: front.id });
    const again = await api.createNetwork({ spec: networkSpec("again") });
    expect(again.subnet).toBe("10.0.0.0/24");
    expect(again.vxlanId).not.toBe(front.vxlanId);
    expect((await api.listNetworks()).map(({ spec }) => spec.name).sort()).toEqual([
      "again",
      "back",
    ]);
  });

  test("get no subnet of a removed network while tasks on a node still stop in it", async () => {
    const front = await api.createNetwork({ spec: networkSpec("front") });
    const addresses = [{ networkId: front.id, address: "10.0.0.7" }];
    await create(store, { ...node("n1"), addresses });
    await api.removeNetwork({ id: front.id });
    const next = await api.createNetwork({ spec: networkSpec("next") });
    expect(next.subnet).toBe("10.0.1.0/24");
  });

  test("take the subnet that was asked for, if it is free", async () => {
    const wanted = (name: string, subnet: string) =>
      api.createNetwork({ spec: networkSpec(name, { addressing: { subnet } }) });
    expect((await wanted("a", "172.20.0.0/16")).subnet).toBe("172.20.0.0/16");
    expect(await refused(wanted("b", "172.20.5.0/24"))).toBe(
      "invalid-argument: subnet 172.20.5.0/24 overlaps network a (172.20.0.0/16)",
    );
    expect(await refused(wanted("b", "zzz"))).toMatch("invalid subnet zzz");
    expect(await refused(wanted("b", "10.0.0.0/30"))).toMatch("unsupported size");
    expect(await refused(wanted("b", "127.0.0.0/24"))).toMatch("has loopback addresses");
    expect(await refused(wanted("b", "239.1.0.0/24"))).toMatch("has multicast addresses");
    expect(await refused(wanted("a", "10.5.0.0/24"))).toBe(
      "already-exists: network with name a already exists",
    );
  });

  test("cannot be removed while a service uses them", async () => {
    const { id } = await api.createNetwork({ spec: networkSpec("front") });
    const spec = serviceSpec("web");
    const networks = [{ networkId: id, aliases: ["www"] }];
    const service = await api.createService({
      spec: { ...spec, task: { ...spec.task, networks } },
    });
    expect(service.endpoint?.virtualAddresses).toMatchObject([{ networkId: id }]);
    expect(await refused(api.removeNetwork({ id }))).toBe(
      `failed-precondition: network ${id} is in use by service ${service.id}`,
    );
    // Its task still runs, and nobody has told it to stop yet.
    await create(store, node("n1"), {
      ...task("t1", "n1", "running"),
      serviceId: service.id,
      spec: service.spec.task,
    });
    await api.removeService({ id: service.id });
    await api.removeNetwork({ id });
  });
});

describe("published ports", () => {
  test("an automatic port avoids the explicit ports of the same service", async () => {
    const ports = [port({ publishedPort: 0 }), port({ targetPort: 81, publishedPort: 30_000 })];
    const { endpoint } = await api.createService({ spec: published("a", ...ports) });
    expect(endpoint?.ports.map(({ publishedPort }) => publishedPort)).toEqual([30_001, 30_000]);
  });

  test("create the ingress network, and get a chosen port if they name none", async () => {
    const first = await api.createService({ spec: published("a", port({ publishedPort: 0 })) });
    const second = await api.createService({ spec: published("b", port({ publishedPort: 0 })) });
    expect([first, second].map((service) => service.endpoint?.ports[0]?.publishedPort)).toEqual([
      30_000, 30_001,
    ]);
    const [ingress, ...others] = await api.listNetworks();
    expect([ingress?.spec.ingress, others]).toEqual([true, []]);
    const addresses = [first, second].map((service) => service.endpoint!.virtualAddresses[0]!);
    expect(new Set(addresses.map(({ address }) => address)).size).toBe(2);
    expect(await refused(api.removeNetwork({ id: ingress!.id }))).toMatch("depends on it");
  });

  test("stay the same over an update that does not change them", async () => {
    const spec = published("a", port({ publishedPort: 0 }));
    const { id, version, endpoint } = await api.createService({ spec });
    const scaled = { ...spec, mode: { type: "replicated", replicas: 5 } } as const;
    const updated = await api.updateService({ id, version, spec: scaled });
    expect(updated.endpoint).toEqual(endpoint);
  });

  test("concern the tasks only if they have a new target port", async () => {
    const { id, version } = await api.createService({ spec: serviceSpec("a") });
    const first = await api.updateService({ id, version, spec: published("a", port()) });
    const further = published("a", port(), port({ publishedPort: 8081 }));
    const second = await api.updateService({ id, version: first.version, spec: further });
    const other = published("a", port(), port({ publishedPort: 8081, targetPort: 81 }));
    const third = await api.updateService({ id, version: second.version, spec: other });
    expect([first, second, third].map(({ specVersion }) => specVersion)).toEqual([2, 2, 3]);
  });

  test("belong to one service; in mode host several may have the same", async () => {
    await api.createService({ spec: published("a", port()) });
    expect(await refused(api.createService({ spec: published("b", port()) }))).toMatch(
      /port '8080' is already in use by service 'a' \(.*\) as an ingress port/,
    );
    const host = port({ publishMode: "host", publishedPort: 9000 });
    await api.createService({ spec: published("c", host) });
    await api.createService({ spec: published("d", host) });
    expect(
      await refused(api.createService({ spec: published("e", port({ publishedPort: 9000 })) })),
    ).toMatch("as a host-published port");
  });
});

test("refuses an alias that the DNS servers of the nodes would refuse", async () => {
  const { id: networkId } = await api.createNetwork({ spec: networkSpec("front") });
  const spec = serviceSpec("web");
  const task = { ...spec.task, networks: [{ networkId, aliases: ["a..b"] }] };
  expect(await refused(api.createService({ spec: { ...spec, task } }))).toBe(
    'invalid-argument: alias "a..b" is not a valid DNS name',
  );
});

test.each<[Record<string, string>, PortConfig[], RegExp]>([
  [{ "waggle.client-address": "yes" }, [port()], /must have the value keep/],
  [{ "waggle.client-address": "keep" }, [port({ publishMode: "host" })], /needs a port/],
  [
    { "waggle.client-address": "keep", "waggle.proxy-protocol": "1" },
    [port()],
    /cannot be combined/,
  ],
])("refuses the labels %j with the ports %j", async (labels, ports, message) => {
  const spec = { ...published("web", ...ports), labels };
  expect(await refused(api.createService({ spec }))).toMatch(message);
});

test("refuses more aliases than a message to the agents can have", async () => {
  const { id: networkId } = await api.createNetwork({ spec: networkSpec("front") });
  const spec = serviceSpec("web");
  const aliases = Array.from({ length: 4_096 }, (_, index) => `a${index}`);
  const task = { ...spec.task, networks: [{ networkId, aliases }] };
  expect(await refused(api.createService({ spec: { ...spec, task } }))).toMatch(
    "a service can have at most 1000 aliases",
  );
});
