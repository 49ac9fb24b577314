import type { Network, NetworkMember, NetworkService } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { createNetworkTranslator } from "../../../src/task-networks/overlay/network-state.ts";

const id = (name: string): string => name.padEnd(25, "0");

const network = (name: string, ingress = false): Network => ({
  kind: "network",
  id: id(name),
  version: 1,
  createdAtMs: 0,
  updatedAtMs: 0,
  spec: {
    name,
    labels: {},
    driver: { name: "overlay", options: {} },
    internal: false,
    attachable: false,
    ingress,
  },
  vxlanId: 4097,
  subnet: "10.0.1.0/24",
  engineRange: "10.0.1.248/29",
});

const member = (
  name: string,
  node: string,
  change: Partial<NetworkMember> = {},
): NetworkMember => ({
  kind: "member",
  id: id(name),
  nodeId: id(node),
  host: `192.0.2.${node.slice(1)}`,
  addresses: [{ networkId: id("front"), address: `10.0.1.${name.slice(1)}` }],
  serviceId: "",
  names: [],
  ready: true,
  ...change,
});

const create = () => createNetworkTranslator({ ownNodeId: id("n1"), mtu: undefined });

test("the node's own address is part of the network, not a member", () => {
  const translator = create();
  const task = member("t5", "n1", { serviceId: id("web") });
  const state = translator.toState([
    network("front"),
    member("n1", "n1"),
    member("n2", "n2"),
    task,
  ]);
  expect(state.networks).toEqual([
    {
      id: id("front"),
      vxlanId: 4097,
      subnet: "10.0.1.0/24",
      internal: false,
      domains: ["front", `waggle-${id("front")}`],
      address: "10.0.1.1",
    },
  ]);
  expect(state.members).toMatchObject([
    { id: id("n2"), host: "192.0.2.2", isHost: true },
    { id: id("t5"), host: undefined, serviceId: id("web") },
  ]);
});

test("a network without an address of this node is left out", () => {
  const translator = create();
  expect(translator.toState([network("front")]).networks).toEqual([]);
  const change = translator.toChange({ changed: [member("n1", "n1")], removed: [] });
  expect(change.networks?.put).toMatchObject([{ id: id("front"), address: "10.0.1.1" }]);
  expect(
    translator.toChange({ changed: [], removed: [`network/${id("front")}`] }).networks,
  ).toEqual({
    put: [],
    remove: [id("front")],
  });
});

test("a network can have an option for its MTU", () => {
  const { spec, ...rest } = network("front");
  const options = { "com.docker.network.driver.mtu": "1300" };
  const small = { ...rest, spec: { ...spec, driver: { name: "overlay" as const, options } } };
  expect(create().toState([small, member("n1", "n1")]).networks).toMatchObject([{ mtu: 1300 }]);
});

test("published ports use the ingress network", () => {
  const translator = create();
  const service: NetworkService = {
    kind: "endpoint",
    id: id("web"),
    networks: [
      { networkId: id("front"), names: ["web"], virtualAddress: "10.0.1.9" },
      { networkId: id("in"), names: [], virtualAddress: "10.0.0.9" },
    ],
    ports: [
      { name: "", protocol: "tcp", targetPort: 80, publishedPort: 8080, publishMode: "ingress" },
    ],
  };
  expect(
    translator.toState([network("front"), network("in", true), service]).services,
  ).toMatchObject([
    {
      id: id("web"),
      addresses: [{ virtualIp: "10.0.1.9", names: ["web"] }, { virtualIp: "10.0.0.9" }],
      ports: [{ publishedPort: 8080, targetPort: 80, networkId: id("in") }],
    },
  ]);
});

test.each(["node2.example", "fe80::2%eth0"])("members on the host %s are left out", (host) => {
  const translator = create();
  const [own, task] = [member("n1", "n1"), member("t5", "n2", { serviceId: id("web") })];
  expect(translator.toState([network("front"), own, { ...task, host }]).members).toEqual([]);
  expect(translator.toState([network("front"), own, task]).members).toHaveLength(1);
  expect(translator.toChange({ changed: [{ ...task, host }], removed: [] }).members).toEqual({
    put: [],
    remove: [task.id],
  });
});

test("stored aliases that are no DNS names are left out", () => {
  const networks = [{ networkId: id("front"), names: ["web", "a..b", "*.example"] }];
  const service: NetworkService = { kind: "endpoint", id: id("web"), networks, ports: [] };
  expect(create().toState([network("front"), service]).services).toMatchObject([
    { addresses: [{ names: ["web", "*.example"] }] },
  ]);
});

test("the DNS servers of an attached container stay until it is removed", () => {
  const translator = create();
  const attached = member("a7", "n1", { serviceId: id("a7"), containerId: "" });
  const [address, resolvers] = [attached.addresses[0]!, ["192.0.2.53"]];
  translator.toState([network("front"), attached]);
  expect(translator.withResolvers(address, resolvers)?.members?.put).toMatchObject([{ resolvers }]);
  expect(translator.withResolvers(address, resolvers)).toBeUndefined();
  expect(translator.toState([network("front"), attached]).members).toMatchObject([{ resolvers }]);
  translator.toChange({ changed: [], removed: [`member/${attached.id}`] });
  expect(translator.withResolvers(address, [])).toBeUndefined();
});

test("the ingress network is isolated from the first service that asks for it", () => {
  const translator = create();
  const networks = [{ networkId: id("front"), names: [] }];
  const old: NetworkService = { kind: "endpoint", id: id("old"), networks, ports: [] };
  const state = translator.toState([network("front", true), member("n1", "n1"), old]);
  expect(state.networks[0]).not.toHaveProperty("isolated");
  expect(state.services).toMatchObject([{ exemptFromIsolation: true }]);
  const change = translator.toChange({ changed: [{ ...old, isIsolated: true }], removed: [] });
  expect(change.networks?.put).toMatchObject([{ isolated: true }]);
  expect(change.services?.put?.[0]).not.toHaveProperty("exemptFromIsolation");
});
