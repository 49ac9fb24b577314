// What common events cost each worker, in a small swarm and in one that is four times as large. The
// service has a network, a published port, a route, and two replicas for each worker.
import { beforeAll, expect, test } from "vitest";
import {
  createSimulatedSwarm,
  type SimulatedHost,
  type SimulatedSwarm,
} from "../../src/testing/index.ts";

const SMALL = 8;
const LARGE = 32;
const GOSSIP_BYTES_PER_MEMBER = 96;
/** Long enough for each event to end. */
const WINDOW_MS = 12_000;

interface Traffic {
  bytes: number;
  messages: number;
}

interface Cost {
  /** What the worker to which the event happened got in its session. */
  readonly own: Traffic;
  /** The most that another worker got. */
  readonly other: Traffic;
  /** What the first worker got in streams of the gossip. */
  readonly gossipBytes: number;
  readonly entries: number;
}

/** Heartbeats and probes come whatever happens. `idle.test.ts` counts those. */
async function measure(
  swarm: SimulatedSwarm,
  host: SimulatedHost,
  event: () => unknown,
): Promise<Cost> {
  const indexOf = () => swarm.leader!.manager!.store.view().index;
  const firstIndex = indexOf();
  const byNode = new Map<string | undefined, Traffic>();
  const trafficOf = (nodeId: string | undefined) => byNode.get(nodeId) ?? { bytes: 0, messages: 0 };
  let gossipBytes = 0;
  swarm.network.onFrame = ({ toNodeId, bytes, protocol }) => {
    if (protocol === "gossip/1" && toNodeId === host.nodeId) gossipBytes += bytes.length;
    if (protocol !== "session/1" || Buffer.from(bytes).includes('"heartbeat":true')) return;
    const before = trafficOf(toNodeId);
    byNode.set(toNodeId, { bytes: before.bytes + bytes.length, messages: before.messages + 1 });
  };
  await swarm.settle(Promise.resolve(event()));
  await swarm.advance(WINDOW_MS);
  const others = swarm.hosts
    .slice(1)
    .filter((each) => each !== host)
    .map(({ nodeId }) => trafficOf(nodeId));
  const most = (what: keyof Traffic) => Math.max(...others.map((each) => each[what]));
  return {
    own: trafficOf(host.nodeId),
    other: { bytes: most("bytes"), messages: most("messages") },
    gossipBytes,
    entries: indexOf() - firstIndex,
  };
}

async function measureAll(workers: number) {
  const swarm = await createSimulatedSwarm({ managers: 1, workers });
  const [manager, worker] = [swarm.host(1), swarm.host(2)];
  const { networks, services } = manager.client;
  await swarm.settle(networks.create({ Name: "front", Driver: "overlay" }));
  await swarm.settle(
    services.create({
      Name: "web",
      Labels: { "waggle.route.host": "web.test", "waggle.route.port": "80" },
      TaskTemplate: {
        ContainerSpec: { Image: "nginx" },
        Networks: [{ Target: "front" }],
        Placement: { Constraints: ["node.role==worker"] },
      },
      Mode: { Replicated: { Replicas: 2 * workers } },
      EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] },
    }),
  );
  await swarm.advance(WINDOW_MS);
  const restart = (host: SimulatedHost) => () => {
    host.crash("process");
    return host.start();
  };
  const reconnect = await measure(swarm, worker, restart(manager));
  const workerRestart = await measure(swarm, worker, restart(worker));
  const replacement = await measure(swarm, worker, () =>
    worker.tasks.kill(worker.tasks.running()[0]!),
  );
  const added = swarm.addHost();
  const join = await measure(swarm, added, () => swarm.join(added, "worker"));
  return { reconnect, workerRestart, replacement, join };
}

let small: Awaited<ReturnType<typeof measureAll>>;
let large: typeof small;

beforeAll(async () => {
  small = await measureAll(SMALL);
  large = await measureAll(LARGE);
});

/** Ids, addresses and counters get a few more digits. */
const SLACK = 1.05;

function expectNoGrowth(of: (costs: typeof small) => Traffic): void {
  expect(of(large).bytes).toBeLessThanOrEqual(SLACK * of(small).bytes);
  expect(of(large).messages).toBeLessThanOrEqual(of(small).messages);
}

const EVENTS = ["reconnect", "workerRestart", "replacement", "join"] as const;

test.each(EVENTS)(
  "%s: the log and the sessions of other workers cost the same at each size",
  (event) => {
    expect(large[event].entries).toBeLessThanOrEqual(small[event].entries);
    expectNoGrowth((costs) => costs[event].other);
  },
);

test.each(["reconnect", "workerRestart", "replacement"] as const)(
  "%s: the worker's own session costs the same at each size",
  (event) => {
    expect(small[event].own.bytes).toBeGreaterThan(0);
    expectNoGrowth((costs) => costs[event].own);
    expect(large[event].own.bytes).toBeLessThan(10_000);
  },
);

test("a replaced task costs other workers three small messages", () => {
  expect(large.replacement.other.messages).toBeLessThanOrEqual(3);
  expect(large.replacement.other.bytes).toBeLessThan(800);
});

test("a new worker gets each endpoint once", () => {
  const bytesPerWorker = (large.join.own.bytes - small.join.own.bytes) / (LARGE - SMALL);
  expect(bytesPerWorker).toBeLessThan(1_000);
  expect(large.join.own.messages).toBeLessThanOrEqual(small.join.own.messages);
});

test.each(["workerRestart", "join"] as const)(
  "%s: the worker gets the members of the gossip once",
  (event) => {
    expect(large[event].gossipBytes / LARGE).toBeLessThan(1.5 * GOSSIP_BYTES_PER_MEMBER);
  },
);
