import { defaultTaskSpec } from "@waggle/swarm-state";
import type { Node, ObjectDraft, PortConfig, ServiceSpec, Task } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { AssignmentSource } from "../../src/dispatcher/assignments.ts";
import { isLive } from "../../src/planner/task-predicates.ts";
import { refused } from "../support/control.ts";
import { follow, ModelAgent } from "../support/model-agent.ts";
import { idOf, serviceSpec } from "../support/samples.ts";
import { AddressSwarm, engineNode, smallNetwork } from "./address-swarm.ts";

function relayNode(id: string, networks: readonly string[] = []): ObjectDraft<Node> {
  const node = engineNode(id, networks);
  const { engine, ...rest } = node.description!;
  return { ...node, description: { ...rest, engine: { ...engine, relay: { port: 4789 } } } };
}

function port(publishedPort: number, targetPort = 3000): PortConfig {
  return { name: "", protocol: "tcp", targetPort, publishedPort, publishMode: "ingress" };
}

function publishing(...ports: readonly PortConfig[]): ServiceSpec {
  const task = defaultTaskSpec({ image: "process", command: ["true"] });
  return serviceSpec("web", { task, endpoint: { mode: "vip", ports } });
}

function inNetwork(networkId: string, image: string, ...constraints: string[]): ServiceSpec {
  const task = defaultTaskSpec({ image, command: ["true"] });
  return serviceSpec(`${image}${constraints.length}`, {
    task: {
      ...task,
      placement: { ...task.placement, constraints },
      networks: [{ networkId, aliases: [] }],
    },
  });
}

async function setup(nodes: readonly ObjectDraft<Node>[]) {
  const swarm = new AddressSwarm(1);
  await swarm.initialise(...nodes);
  const live = (id: string): Task[] => [...swarm.store.view().tasksOfService(id)].filter(isLive);
  const run = async (spec: ServiceSpec) => {
    const { id } = await swarm.api.createService({ spec });
    await swarm.plan();
    const nodeIds = new Set(live(id).map(({ nodeId }) => nodeId));
    return { id, tasks: live(id), nodeIds, warnings: await swarm.api.getServiceWarnings(id) };
  };
  const network = async (internal = false): Promise<string> =>
    (await swarm.api.createNetwork({ spec: { ...smallNetwork("back", "10.0.1.0/24"), internal } }))
      .id;
  return { swarm, live, run, network };
}

test("a published service uses nodes with a relay, but not those of earlier releases", async () => {
  const { run } = await setup([
    engineNode("n0", []),
    relayNode("n1", ["overlay"]),
    relayNode("n2"),
  ]);
  const { tasks } = await run(publishing(port(8080)));
  const targetPorts = [{ protocol: "tcp", port: 3000 }];
  expect(tasks).toMatchObject([
    { nodeId: idOf("n1"), addresses: [{}], targetPorts },
    { nodeId: idOf("n2"), relayNetworkIds: [expect.any(String)], targetPorts },
  ]);
  expect(tasks[1]!.addresses).toBeUndefined();
});

test("processes are replaced for a new target port, but not for a new published one", async () => {
  const { swarm, live, run } = await setup([relayNode("n1")]);
  const { id } = await run(publishing(port(8080)));
  const versionsAfter = async (spec: ServiceSpec): Promise<number[]> => {
    const { version } = swarm.store.view().get("service", id)!;
    await swarm.api.updateService({ id, version, spec });
    await swarm.rest(40);
    return live(id).map(({ specVersion }) => specVersion);
  };
  expect(await versionsAfter(publishing(port(8081)))).toEqual([1, 1]);
  expect(await versionsAfter(publishing(port(8081), port(9090, 4000)))).toEqual([2, 2]);
});

test("containers with addresses are not replaced for a new target port", async () => {
  const { swarm, live, run } = await setup([relayNode("n1", ["overlay"])]);
  const task = defaultTaskSpec({ image: "nginx" });
  const { id, tasks } = await run({ ...publishing(port(8080)), task });
  const { version } = swarm.store.view().get("service", id)!;
  await swarm.api.updateService({
    id,
    version,
    spec: { ...publishing(port(8080), port(9090, 4000)), task },
  });
  await swarm.plan();
  expect(live(id).map((each) => each.id)).toEqual(tasks.map((each) => each.id));
});

test("a service with networks uses relays only if no node with overlay networks fits", async () => {
  const { run, network } = await setup([relayNode("n1", ["overlay"]), relayNode("n2")]);
  const back = await network();
  expect(await run(inNetwork(back, "process"))).toMatchObject({
    nodeIds: new Set([idOf("n1")]),
    warnings: [],
  });
  expect(await run(inNetwork(back, "process", "node.hostname==n2"))).toMatchObject({
    nodeIds: new Set([idOf("n2")]),
    warnings: [expect.stringContaining("reach it only through published ports")],
  });
});

test.each([
  ["nginx", false],
  ["process", true],
])(
  "%s in a network (internal: %s) waits for overlay networks, and says so",
  async (image, internal) => {
    const { run, network } = await setup([relayNode("n1")]);
    expect(await run(inNetwork(await network(internal), image))).toMatchObject({
      nodeIds: new Set([""]),
      warnings: [expect.stringContaining("cannot start yet")],
    });
  },
);

test("a port that needs root causes a warning", async () => {
  const { run } = await setup([relayNode("n1")]);
  expect((await run(publishing(port(80)))).warnings).toEqual([
    expect.stringMatching(/^Port 80\/tcp/),
  ]);
});

test("a node with a relay gets the ingress network, and the networks of its tasks", async () => {
  const { swarm, run, network } = await setup([
    relayNode("n1"),
    relayNode("n2"),
    engineNode("n3", []),
  ]);
  const source = new AssignmentSource(() => swarm.store.view());
  follow(swarm.store, source);
  const [agent, earlier] = ["n1", "n3"].map((id) => new ModelAgent(source, idOf(id)));
  const kinds = (of = agent!): string[] => {
    of.read();
    return [...of.dependencies.values()].map(({ kind }) => kind).sort();
  };
  expect(kinds()).toEqual([]);
  await run(publishing(port(8080)));
  // Two nodes and two tasks.
  const ingress = ["endpoint", "member", "member", "member", "member", "network"];
  expect(kinds()).toEqual(ingress);
  expect(agent!.dependencies.get(`member/${idOf("n2")}`)).toMatchObject({ relayPort: 4789 });
  const { id } = await run(inNetwork(await network(), "process"));
  const both = [...ingress, "endpoint", "member", "member", "network"].sort();
  expect(kinds()).toEqual(both);
  agent!.reconnect();
  expect(kinds()).toEqual(both);
  await swarm.api.removeService({ id });
  await swarm.rest(40);
  expect(kinds()).toEqual(ingress);
  expect(kinds(earlier)).toEqual([]);
});

test.each([
  ["3", [port(8080)], /^invalid-argument: .* must be 1 or 2/],
  ["1", [], /^invalid-argument: .* needs a TCP port/],
  ["1", [port(8080)], /^failed-precondition: node n1 cannot send/],
])("the PROXY protocol %s is refused with ports %j", async (version, ports, error) => {
  const { swarm } = await setup([engineNode("n1")]);
  const spec = { ...publishing(...ports), labels: { "waggle.proxy-protocol": version } };
  expect(await refused(swarm.api.createService({ spec }))).toMatch(error);
});
