import { createRandom } from "@waggle/simkit";
import type { NetworkUpdate } from "@waggle/swarm-agent";
import type { Network, NetworkMember, Site } from "@waggle/swarm-state";
import { dependencyKey } from "@waggle/swarm-state/internal";
import { describe, expect, test } from "vitest";
import { type GossipState, Pipeline } from "./pipeline.ts";
import { member, relayed, service } from "./relay/samples.ts";

type Item = NetworkUpdate["changed"][number] | Site;
type Choose = <T>(...values: readonly T[]) => T;

const WEB = service("web", { routedPorts: [3000] });
const SITE: Site = {
  kind: "site",
  id: "shop.test",
  routes: [{ serviceId: "web", path: "/", port: 3000, tls: false }],
};
const NODES = ["n1", "n2", "n3"];

function updateOf(items: readonly Item[]) {
  return {
    changed: items.filter((item) => item.kind !== "site"),
    sites: items.filter((item) => item.kind === "site"),
  };
}

function randomMember(pick: Choose): NetworkMember {
  const nodeId = pick(...NODES);
  const id = pick(nodeId, `a-${nodeId}`, `b-${nodeId}`);
  const networkIds = pick(["ingress"], ["back"], ["back", "retired"], ["back", "ingress"]);
  const state = pick({}, {}, { ready: false }, { ready: false, isStarting: true });
  const addresses = networkIds.map((networkId) => ({ networkId, address: `${networkId}-${id}` }));
  return pick(true, true, false)
    ? member(id, nodeId, { ...state, addresses })
    : relayed(id, nodeId, { ...state, relayNetworkIds: networkIds });
}

function randomItem(pick: Choose): Item {
  const other = pick<Item>(
    { ...WEB, ...pick({}, {}, { ports: [] }, { proxyProtocol: 1 }, { routedPorts: [80] }) },
    { kind: "network", id: pick("ingress", "retired"), spec: { ingress: true } } as Network,
    SITE,
  );
  return pick(true, true, false) ? randomMember(pick) : other;
}

/** The state of the managers and of gossip. Each step changes it, and tells the pipeline. */
function randomSwarm(pick: Choose, pipeline: Pipeline) {
  const items = new Map<string, Item>();
  const gossip = new Map<string, GossipState>();
  const places = new Map<string, Partial<NetworkMember>>();
  const put = (item: Item): Item => {
    const placed = item.kind === "member" ? { ...item, ...places.get(item.nodeId) } : item;
    items.set(dependencyKey(item), placed);
    return placed;
  };
  const changeItems = (): void => {
    const some = () => Array.from({ length: pick(0, 1, 1, 3) }, () => randomItem(pick));
    const removed = pick([], some()).map(dependencyKey);
    for (const key of removed) items.delete(key);
    const changed = some().map(put);
    if (pick(true, ...Array<boolean>(9).fill(false))) {
      pipeline.update({ complete: true, ...updateOf([...items.values()]) });
    } else pipeline.update({ ...updateOf(changed), removed });
  };
  const moveNode = (): void => {
    const nodeId = pick(...NODES);
    places.set(nodeId, { host: pick("A", "B"), relayPort: pick(4789, 4790, undefined) });
    const moved = [...items.values()].filter((item) => "nodeId" in item && item.nodeId === nodeId);
    for (const item of moved) pipeline.update(updateOf([put(item)]));
  };
  const changeGossip = (): void => {
    const nodeId = pick("n2", "n3");
    const notice = new Map(pick([], [[`a-${nodeId}`, pick(true, false)] as const]));
    gossip.set(nodeId, { isDead: pick(true, false, false), notice });
    pipeline.gossip(nodeId, { isDead: false, notice });
    pipeline.gossip(nodeId, gossip.get(nodeId)!);
  };
  const step = (): void => pick(changeItems, changeItems, changeItems, moveNode, changeGossip)();
  return { items, gossip, step };
}

describe.each([true, false])("with overlay networks: %s", (hasOverlay) => {
  test("after any updates and lost nodes, the relay serves what a complete update gives it", () => {
    const random = createRandom(Number(process.env["TEST_SEED"] ?? 1));
    const pick: Choose = (...values) => values[Math.floor(random.next() * values.length)]!;
    const pipeline = new Pipeline(hasOverlay);
    pipeline.update({ complete: true });
    const { items, gossip, step } = randomSwarm(pick, pipeline);
    for (let count = 0; count < 400; count++) {
      step();
      const fresh = new Pipeline(hasOverlay);
      for (const [nodeId, state] of gossip) {
        fresh.gossip(nodeId, { ...state, isDead: false });
        fresh.gossip(nodeId, state);
      }
      fresh.update({ complete: true, ...updateOf([...items.values()]) });
      expect(Object.fromEntries(pipeline.served)).toEqual(Object.fromEntries(fresh.served));
    }
  });

  /** What one replaced task, and a node that fails and returns, cost in a swarm of this size. */
  function costsWith(replicas: number) {
    const create = hasOverlay ? member : relayed;
    let reads = 0;
    const counted = (item: NetworkMember): NetworkMember =>
      new Proxy(item, {
        get: (target, key: keyof NetworkMember) => {
          reads++;
          return target[key];
        },
      });
    const pipeline = new Pipeline(hasOverlay);
    const members: NetworkMember[] = [];
    for (let at = 1; at <= replicas; at++) {
      members.push(counted(create(`n${at}`, `n${at}`)), counted(create(`t${at}`, `n${at}`)));
    }
    pipeline.update({ complete: true, changed: [WEB, ...members], sites: [SITE] });
    for (let at = 2; at <= replicas; at++) {
      pipeline.gossip(`other${at}`, { isDead: false, notice: new Map([["ended", false]]) });
    }
    reads = 0;
    pipeline.gossipLookups = 0;
    pipeline.update({ changed: [create("t2", "n2", { ready: false })] });
    pipeline.update({ changed: [create("new", "n2", { ready: false, isStarting: true })] });
    pipeline.update({ changed: [create("new", "n2")] });
    pipeline.update({ removed: ["member/t2"] });
    for (const isDead of [true, false]) pipeline.gossip("n3", { isDead });
    return { reads, gossipLookups: pipeline.gossipLookups, sent: pipeline.sent };
  }

  test("a replaced task and a lost node cost the same with 200 replicas as with 10", () => {
    const costs = costsWith(200);
    expect(costs).toEqual(costsWith(10));
    expect(costs.sent).toMatchObject([
      { targets: { put: [], remove: ["t2/tcp/3000"] } },
      { targets: { put: [{ id: "new/tcp/3000" }], remove: [] } },
      { targets: { put: [], remove: ["t3/tcp/3000"] }, peers: { put: [{ lost: true }] } },
      { targets: { put: [{ id: "t3/tcp/3000" }] }, peers: { put: [{ lost: false }] } },
    ]);
  });
});
