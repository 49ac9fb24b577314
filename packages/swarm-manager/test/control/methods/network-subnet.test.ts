import type { HostRoute, NetworkSpec, SwarmStore } from "@waggle/swarm-state";
import { findHostRoute } from "@waggle/swarm-state/internal";
import * as fc from "fast-check";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { Table } from "../../../../swarm-state/src/core/table.ts";
import {
  contains,
  formatSubnet,
  overlaps,
  parseSubnet,
  type Subnet,
} from "../../../src/addressing/ipv4.ts";
import { type ControlApi, initialiseCluster } from "../../../src/index.ts";
import { openControl, refused } from "../../support/control.ts";
import { create, openStore } from "../../support/open-store.ts";
import { createIds, idOf, node } from "../../support/samples.ts";

let api: ControlApi;
let store: SwarmStore;

beforeEach(async () => {
  ({ api, store } = openControl());
  await initialiseCluster(store, {
    node: { id: idOf("m1"), raftId: 1, address: "10.0.0.1:1", availability: "active" },
    newId: createIds(),
    dataPathPort: 7789,
  });
});

const spec = (name: string, subnet?: string): NetworkSpec => ({
  name,
  labels: {},
  driver: { name: "overlay", options: {} },
  internal: false,
  attachable: false,
  ingress: false,
  addressing: subnet === undefined ? undefined : { subnet },
});

const withRoutes = (...hostRoutes: HostRoute[]) => ({
  ...node("w1"),
  description: {
    hostname: "w1",
    platform: { os: "linux", architecture: "x86_64" },
    resources: { nanoCpus: 1, memoryBytes: 1 },
    engine: { version: "1", labels: {}, executors: [] },
    address: "192.0.2.2:2377",
    hostRoutes: hostRoutes.filter(({ subnet }) => subnet.includes(".")),
    ipv6HostRoutes: hostRoutes.filter(({ subnet }) => subnet.includes(":")),
  },
});
const direct = (subnet: string): HostRoute => ({ subnet, device: "eth0", isDirect: true });
const routed = (subnet: string): HostRoute => ({ subnet, device: "tun0", isDirect: false });

test("a chosen subnet avoids all routes of the nodes", async () => {
  await create(
    store,
    withRoutes(direct("10.0.0.0/16"), routed("10.1.0.0/16"), routed("10.2.0.7/32")),
  );
  expect(await api.createNetwork({ spec: spec("a") })).toMatchObject({ subnet: "10.2.1.0/24" });
});

test("a route that covers the whole pool gives a warning", async () => {
  await create(store, withRoutes(routed("10.0.0.0/8"), direct("10.0.0.2/32")));
  const { id, subnet } = await api.createNetwork({ spec: spec("a") });
  expect(subnet).toBe("10.0.1.0/24");
  expect(await api.getNetworkWarnings(id)).toEqual([
    expect.stringContaining("overlaps the route to 10.0.0.0/8 on interface tun0 of node w1"),
  ]);
});

test("a node's own subnet that covers the pool is named", async () => {
  await create(store, withRoutes(direct("10.0.0.0/8")));
  expect(await refused(api.createNetwork({ spec: spec("a") }))).toMatch(
    /no free subnet .* overlaps the subnet 10.0.0.0\/8 on interface eth0 of node w1/,
  );
});

test.each([direct("10.5.0.0/16"), direct("10.5.5.64/26"), routed("10.5.5.0/24")])(
  "the user's subnet is refused for %j, until the node no longer has it",
  async (route) => {
    await create(store, withRoutes(route));
    const request = { spec: spec("a", "10.5.5.0/24") };
    expect(await refused(api.createNetwork(request))).toContain(
      `${route.subnet} on interface ${route.device} of node w1`,
    );
    await store.update((tx) =>
      tx.update({ ...tx.get("node", idOf("w1"))!, description: withRoutes().description }),
    );
    expect(await api.getNetworkWarnings((await api.createNetwork(request)).id)).toEqual([]);
  },
);

test("the index finds the same overlaps as a comparison", async () => {
  const subnets = (max: number) =>
    fc
      .tuple(fc.constantFrom(0, 17, 300, 4_100, 70_000, 2 ** 23), fc.integer({ min: 8, max }))
      .map(([offset, prefixLength]): Subnet => {
        const size = 2 ** (32 - prefixLength);
        return { first: 10 * 2 ** 24 + offset - (offset % size), size, prefixLength };
      });
  const property = fc.property(subnets(32), subnets(28), async (route, wanted) => {
    const other = openStore();
    await create(other, withRoutes(direct(formatSubnet(route))));
    const finds = (isWider: boolean): boolean =>
      findHostRoute(other.view(), { subnet: formatSubnet(wanted), isDirect: true, isWider }) !==
      undefined;
    expect(finds(false)).toBe(contains(wanted, route));
    expect(finds(true)).toBe(contains(route, wanted) && route.size > wanted.size);
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

const dualStack = (name: string, ipv6Subnet?: string) => ({
  spec: { ...spec(name), ipv6: true, ipv6Subnet },
});

test.each([direct("fd00:5::/48"), direct("fd00:5::7/128"), routed("fd00:5::/64")])(
  "the user's IPv6 subnet is refused for %j",
  async (route) => {
    await create(store, withRoutes(route));
    expect(await refused(api.createNetwork(dualStack("a", "fd00:5::/64")))).toContain(
      `${route.subnet} on interface ${route.device} of node w1. Nothing changed`,
    );
    const { id } = await api.createNetwork(dualStack("a", "fd00:6::/64"));
    expect(await api.getNetworkWarnings(id)).toEqual([]);
  },
);

test("a wider IPv6 route gives a warning, and IPv4 routes with the same bits do not count", async () => {
  await create(store, withRoutes(routed("2001:db8::/32"), direct("32.1.0.0/16")));
  const { id } = await api.createNetwork(dualStack("a", "2001:db8:1::/64"));
  expect(await api.getNetworkWarnings(id)).toEqual([
    expect.stringContaining("2001:db8:1::/64 overlaps the route to 2001:db8::/32"),
  ]);
});

test("a chosen IPv6 subnet avoids the subnets of the nodes", async () => {
  await create(store, withRoutes(direct("fd00::/9")));
  expect((await api.createNetwork(dualStack("a"))).ipv6Subnet).toMatch(/^fd[89a-f]/);
  const { description } = withRoutes(direct("fd00::/8"));
  await store.update((tx) => tx.update({ ...tx.get("node", idOf("w1"))!, description }));
  expect(await refused(api.createNetwork(dualStack("b")))).toContain("no free IPv6 subnet");
});

test("subnets are chosen and refused as a comparison with all networks would", async () => {
  const own = fc.tuple(fc.nat(40 * 256), fc.integer({ min: 19, max: 26 }));
  const steps = fc.array(fc.oneof(own, fc.constant("choose"), fc.constant("choose"), fc.nat()), {
    maxLength: 50,
    size: "max",
  });
  const property = fc.property(steps, async (all) => {
    for (const { id } of await api.listNetworks()) await api.removeNetwork({ id });
    for (const [at, step] of all.entries()) {
      const networks = await api.listNetworks();
      const isFree = (wanted: Subnet): boolean =>
        !networks.some(({ subnet }) => overlaps(parseSubnet(subnet)!, wanted));
      const subnetAt = (offset: number, prefixLength: number): Subnet => {
        const size = 2 ** (32 - prefixLength);
        return { first: 10 * 2 ** 24 + offset - (offset % size), size, prefixLength };
      };
      if (typeof step === "number") {
        if (networks.length > 20) await api.removeNetwork({ id: networks[step % 20]!.id });
      } else if (step === "choose") {
        let offset = 0;
        while (!isFree(subnetAt(offset, 24))) offset += 256;
        const { subnet } = await api.createNetwork({ spec: spec(`n${at}`) });
        expect(subnet).toBe(formatSubnet(subnetAt(offset, 24)));
      } else {
        const wanted = subnetAt(...step);
        const created = api.createNetwork({ spec: spec(`n${at}`, formatSubnet(wanted)) });
        if (isFree(wanted)) await created;
        else expect(await refused(created)).toContain("overlaps network");
      }
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 15 });
});

test("creating a network reads few of the others", async () => {
  for (let n = 0; n < 290; n++) await api.createNetwork(dualStack(`n${n}`));
  const reads = vi.spyOn(Table.prototype, "get");
  onTestFinished(() => reads.mockRestore());
  expect(await api.createNetwork(dualStack("last"))).toMatchObject({ subnet: "10.1.34.0/24" });
  expect(reads.mock.calls.length).toBeLessThan(30);
});

test("refuses an MTU that nodes cannot use", async () => {
  const options = { "com.docker.network.driver.mtu": "100" };
  const request = { spec: { ...spec("a"), driver: { name: "overlay", options } } } as const;
  expect(await refused(api.createNetwork(request))).toMatch(/MTU must be a number from 576/);
});
