import { createRandom } from "@waggle/simkit";
import type { Network, NetworkMember, NetworkService } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import type { ServiceLink } from "../../../src/task-networks/relay/local-ports.ts";
import type { RelayStateChanges } from "../../../src/task-networks/relay/relay-state.ts";
import { member, openRelayState, relayed, service } from "./samples.ts";

type Item = NetworkMember | NetworkService;

const LINK: ServiceLink = { networkIds: ["back"], name: "web", port: 3000, localPort: 50_000 };

function open(hasOverlay: boolean, changed: readonly Item[]) {
  const opened = openRelayState({ hasOverlay, localPortOf: () => 40_000 });
  opened.update({ changed });
  return opened;
}

/** Where each target leads. */
function targetsOf({ targets }: RelayStateChanges): string[] {
  return targets.put.map(({ peer, address }) => peer ?? `${address?.host}:${address?.port}`);
}

test("a node with overlay networks has nothing to relay in a swarm of such nodes", () => {
  const items = [service("web"), member("n1", "n1"), member("t1", "n1"), member("t2", "n2")];
  const { listeners, published, targets } = open(true, items).state.take();
  expect([...listeners.put, ...published.put, ...targets.put]).toEqual([]);
});

test("it offers its own tasks when a node without overlay networks serves their port", () => {
  const items = [service("web"), member("n1", "n1"), member("t1", "n1"), member("t2", "n2")];
  const changes = open(true, [...items, relayed("n3", "n3")]).state.take();
  expect(targetsOf(changes)).toEqual(["address-t1:3000"]);
  expect(changes.published.put).toEqual([]);
  expect(changes.peers.put.map(({ id }) => id)).toEqual(["n2", "n3"]);
});

test("it serves a port while a task has no address", () => {
  const { state, update } = open(true, [
    service("web"),
    member("n1", "n1"),
    member("t2", "n2"),
    relayed("t3", "n3"),
  ]);
  const changes = state.take();
  expect(changes.published.put).toMatchObject([{ port: 8080, pool: "web/tcp/3000" }]);
  expect(targetsOf(changes)).toEqual(["address-t2:3000", "n3"]);
  update({ changed: [], removed: ["member/t3"] });
  expect(state.take().published.remove).toEqual(["tcp/8080"]);
});

test("it reaches the tasks of a retired ingress network there, or through their relay", () => {
  const inBoth = (id: string) => ({
    addresses: ["back", "retired"].map((networkId) => ({
      networkId,
      address: `${networkId}-${id}`,
    })),
  });
  const retired = { kind: "network", id: "retired", spec: { ingress: true } } as Network;
  const { state, update } = open(true, [
    service("web", { routedPorts: [3000] }),
    member("n1", "n1", inBoth("n1")),
    member("t2", "n2", inBoth("t2")),
    relayed("t3", "n3", { relayNetworkIds: ["retired"] }),
  ]);
  update({ changed: [retired], removed: [] });
  const changes = state.take();
  expect(changes.published.put).toMatchObject([{ port: 8080 }]);
  expect(targetsOf(changes)).toEqual(["retired-t2:3000", "n3"]);
  expect([...state.relayHostsOf("t2")]).toEqual(["retired-n1"]);
});

test("tasks of a lost node leave the balancing, and return with it", () => {
  const { state } = open(false, [service("web"), relayed("t1", "n1"), member("t2", "n2")]);
  expect(targetsOf(state.take())).toEqual(["127.0.0.1:40000", "n2"]);
  state.setLost("n2", true);
  expect(state.take()).toMatchObject({
    targets: { put: [], remove: ["t2/tcp/3000"] },
    peers: { put: [{ id: "n2", lost: true }] },
  });
  state.setLost("n2", false);
  expect(state.take()).toMatchObject({
    targets: { put: [{ peer: "n2", ready: true }], remove: [] },
    peers: { put: [{ id: "n2", lost: false }] },
  });
});

test("a task of this node stays a target while it is not ready, because peers may lag behind", () => {
  const stopping = [relayed("t1", "n1", { ready: false }), relayed("t2", "n2", { ready: false })];
  const { targets } = open(false, [service("web"), ...stopping]).state.take();
  expect(targets.put).toMatchObject([{ id: "t1/tcp/3000", ready: false }]);
});

test("a link leads to a service that is created later", () => {
  const { state, update } = open(false, []);
  state.setLinks([LINK]);
  expect(state.take().listeners.put[0]).toMatchObject({ port: 50_000, pool: "/tcp/3000" });
  update({ changed: [service("web", { ports: [] }), relayed("t2", "n2")], removed: [] });
  const changes = state.take();
  expect(changes.listeners.put[0]).toMatchObject({ port: 50_000, pool: "web/tcp/3000" });
  expect(targetsOf(changes)).toEqual(["n2"]);
});

test.each([true, false])("changes add up to the complete state (overlay: %s)", (hasOverlay) => {
  const random = createRandom(7);
  const pick = <T>(...values: readonly T[]): T =>
    values[Math.floor(random.next() * values.length)]!;
  const items = new Map<string, Item>();
  const { state, update } = open(hasOverlay, []);
  const served = new Map<string, unknown>();
  for (let step = 0; step < 2_000; step++) {
    const [id, nodeId] = pick(["n1", "n1"], ["n2", "n2"], ["t1", "n1"], ["t2", "n2"], ["t3", "n2"]);
    const item = pick<Item>(
      member(id, nodeId, { ready: pick(true, false) }),
      relayed(id, nodeId, { relayNetworkIds: pick(["ingress"], ["back"], ["ingress", "back"]) }),
      service("web", pick({}, { ports: [] }, { proxyProtocol: 1 })),
    );
    const key = `${item.kind}/${item.id}`;
    const isRemoved = pick(true, false, false);
    if (isRemoved) items.delete(key);
    else items.set(key, item);
    update(isRemoved ? { changed: [], removed: [key] } : { changed: [item], removed: [] });
    const links = pick([], [LINK]);
    state.setLinks(links);
    const fresh = open(hasOverlay, [...items.values()]).state;
    fresh.setLinks(links);
    expect(applyTo(served, state.take())).toEqual(applyTo(new Map(), fresh.take()));
  }
});

function applyTo(state: Map<string, unknown>, changes: RelayStateChanges): Map<string, unknown> {
  for (const kind of ["listeners", "targets", "peers", "published"] as const) {
    for (const id of changes[kind].remove) state.delete(`${kind} ${id}`);
    for (const item of changes[kind].put) state.set(`${kind} ${item.id}`, item);
  }
  return state;
}

test("routes reach a task at its address in the ingress network", () => {
  const inBoth = (id: string) =>
    member(id, "n1", {
      addresses: ["back", "ingress"].map((networkId) => ({
        networkId,
        address: `${networkId}-${id}`,
      })),
    });
  const { state } = open(true, [service("web", { routedPorts: [80] }), inBoth("n1"), inBoth("t1")]);
  expect([...state.relayHostsOf("t1")]).toEqual(["ingress-n1"]);
  expect(state.routedAddressesOf("t1")).toEqual([
    { port: 80, address: { host: "ingress-t1", port: 80 } },
  ]);
});
