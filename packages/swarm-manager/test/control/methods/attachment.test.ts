import type { NetworkSpec, SwarmStore } from "@waggle/swarm-state";
import { beforeEach, expect, test } from "vitest";
import { describeAttachments } from "../../../src/dispatcher/networks/describe.ts";
import { type AttachmentRequest, type ControlApi, initialiseCluster } from "../../../src/index.ts";
import { createNodeAddressPlanner } from "../../../src/planner/node-addresses.ts";
import { openControl, refused } from "../../support/control.ts";
import { create } from "../../support/open-store.ts";
import { createIds, idOf, node, serviceSpec } from "../../support/samples.ts";

let api: ControlApi;
let store: SwarmStore;
const nodeId = idOf("w1");

const spec = (name: string, change: Partial<NetworkSpec> = {}): NetworkSpec => ({
  name,
  labels: {},
  driver: { name: "overlay", options: {} },
  internal: false,
  attachable: true,
  ingress: false,
  ...change,
});

const attach = (id: string, change: Partial<AttachmentRequest> = {}) =>
  api.createAttachment({ nodeId, id: idOf(id), network: "front", aliases: [], ...change });
const stored = () => store.view().get("node", nodeId)!;

beforeEach(async () => {
  ({ api, store } = openControl());
  await initialiseCluster(store, {
    node: { id: idOf("m1"), raftId: 1, address: "10.0.0.1:1", availability: "active" },
    newId: createIds(),
  });
  const description = {
    hostname: "w1",
    platform: { os: "linux", architecture: "x86_64" },
    resources: { nanoCpus: 1, memoryBytes: 1 },
    engine: { version: "1", labels: {}, executors: ["docker"], networks: ["overlay"] },
    address: "192.0.2.2:2377",
  };
  await create(store, { ...node("w1"), description });
  await api.createNetwork({ spec: spec("front", { addressing: { subnet: "10.20.0.0/28" } }) });
});

test("gives different addresses to a node and its containers, until the network is full", async () => {
  for (const id of ["a1", "a2", "a3", "a4", "a5"]) await attach(id);
  const { addresses = [], attachments = [] } = stored();
  expect(new Set([...addresses, ...attachments].map(({ address }) => address)).size).toBe(6);
  expect(await refused(attach("a6"))).toMatch(/no free address in network front/);
  await api.removeAttachment({ nodeId, id: idOf("a1") });
  expect(await attach("a6")).toMatchObject({ address: attachments[0]!.address });
});

test("a repeated request returns the same attachment", async () => {
  expect(await attach("a1")).toEqual(await attach("a1"));
  expect(stored().attachments).toHaveLength(1);
});

test("does not find an unknown network", async () => {
  expect(await attach("a1", { network: "nowhere" })).toBeNull();
});

test.each<[Partial<AttachmentRequest>, RegExp]>([
  [{ address: "10.21.0.3" }, /is not in network front/],
  [{ address: "10.20.0.1" }, /is reserved/],
  [{ address: "10.20.0.9" }, /is reserved/],
  [{ address: "10.20.0.03" }, /10\.20\.0\.3 of network front .* is in use/],
  [{ aliases: ["a..b"] }, /not a valid DNS name/],
  [{ network: "closed" }, /not manually attachable/],
  [{ nodeId: idOf("m1") }, /has no overlay networks/],
  [{ id: idOf("m1") }, /the id .* is in use/],
  [{ nodeId: idOf("m1"), id: idOf("a1") }, /the id .* is in use/],
])("refuses %j", async (change, message) => {
  await api.createNetwork({ spec: spec("closed", { attachable: false }) });
  await attach("a1", { address: "10.20.0.3" });
  expect(await refused(attach("a2", change))).toMatch(message);
  expect(stored().attachments).toHaveLength(1);
});

test("the network and the node's address in it stay until the last attachment is removed", async () => {
  const { networkId, id } = (await attach("a1"))!;
  const planned = () => createNodeAddressPlanner().plan(store.view(), 0, undefined).changes;
  expect(planned()).toEqual([]);
  expect(await refused(api.removeNetwork({ id: networkId }))).toMatch(/in use by container/);
  await api.removeAttachment({ nodeId, id });
  expect(planned()).toMatchObject([{ object: { id: nodeId, addresses: undefined } }]);
  await api.removeNetwork({ id: networkId });
});

test("a container has its valid names only until it has ended", async () => {
  const { id } = (await attach("a1", { aliases: ["store"] }))!;
  const namesOf = async (name: string, isStopped: boolean) => {
    await api.updateAttachment({ nodeId, id, container: { id: "c".repeat(64), name, isStopped } });
    return describeAttachments(store.view(), stored())[0]!.names;
  };
  expect(await namesOf("db", false)).toEqual(["db", "c".repeat(12), "store"]);
  expect(await namesOf("x".repeat(64), false)).toEqual(["c".repeat(12), "store"]);
  expect(await namesOf("db", true)).toEqual([]);
});

test("refuses the id of a service, whose connections the container would get", async () => {
  const { id } = await api.createService({ spec: serviceSpec("web") });
  expect(await refused(attach("a1", { id }))).toMatch(/the id .* is in use/);
});

test("refuses so many aliases that containers could fill their node's object", async () => {
  const aliases = Array.from({ length: 65 }, (_, index) => `a${index}`);
  expect(await refused(attach("a1", { aliases }))).toMatch(/at most 64 aliases/);
});
