import { type LocalNode, startSwarm, type TestSwarm, waitUntil } from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";

const REPLICAS = 2;

let swarm: TestSwarm;
let managers: readonly LocalNode[];
let worker: LocalNode;
let service: string;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 3, workers: 1 });
  managers = swarm.managers;
  worker = swarm.workers[0]!;
  service = await swarm.createService("web", REPLICAS, { constraint: ["node.role==worker"] });
  await swarm.running(service, REPLICAS);
});

afterAll(() => swarm.stop());

/** The port stays the same. */
async function addressOf(node: LocalNode): Promise<string> {
  const { Swarm: info } = await node.client.info();
  const own = info.RemoteManagers?.find(({ NodeID: id }) => id === info.NodeID);
  return own?.Addr ?? "";
}

/** Starts a stopped node again, at another address. */
function restartAt(host: string, node: LocalNode, ...flags: string[]): Promise<LocalNode> {
  return swarm.startNode(
    node.name,
    `--listen-addr=${host}:0`,
    `--advertise-addr=${host}`,
    ...flags,
  );
}

/** Waits until all four nodes are ready, the managers at these hosts. */
async function untilReadyAt(hosts: readonly string[]): Promise<void> {
  await waitUntil(
    `managers at ${hosts.join(", ")}`,
    async () => {
      const nodes = await swarm.listNodes();
      const found = nodes.flatMap(({ ManagerStatus: status }) => status?.Addr.split(":")[0] ?? []);
      const isReady = nodes.every(({ Status: status }) => status.State === "ready");
      return isReady && found.sort().join() === hosts.join() ? true : undefined;
    },
    { describe: async () => JSON.stringify(await swarm.listNodes()) },
  );
}

test("all managers get new addresses at once, and find each other through a worker", async () => {
  const before = await swarm.running(service, REPLICAS);
  await Promise.all(managers.map((node) => node.stop()));
  const hosts = ["127.0.0.2", "127.0.0.3", "127.0.0.4"];
  managers = await Promise.all(managers.map((node, at) => restartAt(hosts[at]!, node)));
  await untilReadyAt(hosts);
  const after = await swarm.running(service, REPLICAS);
  expect(after.map(({ ID: id }) => id)).toEqual(before.map(({ ID: id }) => id));
});

test("all nodes get new addresses at once, and one of them is named to the others", async () => {
  const known = (await addressOf(managers[0]!)).replace("127.0.0.2", "127.0.0.5");
  await Promise.all([...managers, worker].map((node) => node.stop()));
  const hosts = ["127.0.0.5", "127.0.0.6", "127.0.0.7"];
  const peer = `--peer-addr=${known}`;
  managers = await Promise.all(managers.map((node, at) => restartAt(hosts[at]!, node, peer)));
  worker = await restartAt("127.0.0.8", worker, peer);
  await untilReadyAt(hosts);
  await swarm.running(service, REPLICAS);
});
