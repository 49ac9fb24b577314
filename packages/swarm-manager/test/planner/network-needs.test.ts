import { defaultTaskSpec } from "@waggle/swarm-state";
import type { NetworkSpec, Node, NodeDescription, ObjectDraft } from "@waggle/swarm-state";
import { ENCRYPTION_STAGES_FEATURE } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { AssignmentSource } from "../../src/dispatcher/assignments.ts";
import { createEncryptionReconciler } from "../../src/features/encryption/reconciler.ts";
import { addNode } from "../../src/membership/joining.ts";
import { isLive } from "../../src/planner/task-predicates.ts";
import { change } from "../support/open-store.ts";
import { idOf, serviceSpec } from "../support/samples.ts";
import { AddressSwarm, engineNode, smallNetwork } from "./address-swarm.ts";

const KEY = `${"k".repeat(42)}A=`;

function nodeWith(id: string, engine: Partial<NodeDescription["engine"]>): ObjectDraft<Node> {
  const node = engineNode(id);
  const description = node.description!;
  return { ...node, description: { ...description, engine: { ...description.engine, ...engine } } };
}

/** A swarm with a service of two replicas in a network. */
async function setup(network: Partial<NetworkSpec>, ...nodes: readonly ObjectDraft<Node>[]) {
  const swarm = new AddressSwarm(1);
  await swarm.initialise(...nodes);
  const spec = { ...smallNetwork("front", "10.0.1.0/24"), ...network };
  const { id: networkId } = await swarm.api.createNetwork({ spec });
  const port = { name: "", protocol: "tcp", targetPort: 80, publishedPort: 80 } as const;
  const task = defaultTaskSpec({ image: "nginx" });
  const { id } = await swarm.api.createService({
    spec: serviceSpec("web", {
      mode: { type: "replicated", replicas: 2 },
      ...(spec.ingress
        ? { task, endpoint: { mode: "vip", ports: [{ ...port, publishMode: "ingress" }] } }
        : { task: { ...task, networks: [{ networkId, aliases: [] }] } }),
    }),
  });
  await swarm.plan();
  const tasks = () => [...swarm.store.view().tasksOfService(id)].filter(isLive);
  return { swarm, tasks };
}

test.for([
  [{ encrypted: true }, { wireGuardKey: KEY }],
  [{ encrypted: true, ingress: true }, { wireGuardKey: KEY }],
  [{ ipv6: true }, { networks: ["overlay", "ipv6"] }],
] as const)("a network with %j is only on nodes with %j", async ([network, engine]) => {
  const { swarm, tasks } = await setup(network, engineNode("old"), nodeWith("new", engine));
  expect(tasks().map(({ nodeId }) => nodeId)).toEqual([idOf("new"), idOf("new")]);
  expect(swarm.store.view().get("node", idOf("old"))?.addresses).toBeUndefined();
});

test.for([
  [{ encrypted: true }, ["overlay"], "no WireGuard, which the encrypted network front needs"],
  [{ ipv6: true }, ["overlay"], "no IPv6, which network front has"],
  [{}, ["overlay-over-ipv6"], "no IPv4 address"],
] as const)("a pending task in a network with %j says why", async ([network, offered, reason]) => {
  const { tasks } = await setup(network, engineNode("n1", offered));
  expect(tasks()[0]?.status.state).toBe("pending");
  expect(JSON.stringify(tasks()[0]?.status)).toContain(reason);
});

test("tasks leave a node that has lost WireGuard", async () => {
  const nodes = ["n1", "n2"].map((id) => nodeWith(id, { wireGuardKey: KEY }));
  const { swarm, tasks } = await setup({ encrypted: true }, ...nodes);
  expect(new Set(tasks().map(({ nodeId }) => nodeId)).size).toBe(2);
  const { description } = engineNode("n1");
  await change(swarm.store, ["node", idOf("n1")], (node) => ({ ...node, description }));
  await swarm.plan();
  await swarm.plan();
  expect(tasks().filter(({ nodeId }) => nodeId === idOf("n1"))).toEqual([]);
});

test.for([false, true])(
  "tasks leave a node that has lost overlay networks (ingress: %s)",
  async (ingress) => {
    const { swarm, tasks } = await setup({ ingress }, engineNode("n1"), engineNode("n2"));
    const onNode = () => [...swarm.store.view().tasksOfNode(idOf("n1"))];
    expect(onNode()).toHaveLength(1);
    const { description } = engineNode("n1", []);
    await change(swarm.store, ["node", idOf("n1")], (node) => ({ ...node, description }));
    await swarm.plan();
    await swarm.plan();
    expect(tasks().filter(({ nodeId }) => nodeId === idOf("n1"))).toEqual([]);
  },
);

test("only an agent with WireGuard gets an encrypted network, whatever the state says of its node", async () => {
  const node = nodeWith("n1", { wireGuardKey: KEY });
  const { swarm } = await setup({ encrypted: true }, node);
  const sentTo = ({ description }: ObjectDraft<Node>): string => {
    const set = new AssignmentSource(() => swarm.store.view()).open(node.id, () => undefined, {
      description: description!,
    });
    const messages = [];
    for (let next = set.take(); next !== undefined; next = set.take()) messages.push(next);
    return JSON.stringify(messages);
  };
  expect(sentTo(node)).toContain(`"hostKey":"${KEY}"`);
  expect(sentTo(engineNode("n1"))).not.toContain("10.0.1.");
});

async function encryptSwarm({ api }: AddressSwarm): Promise<void> {
  const { version, spec } = await api.getCluster();
  const rotate = { workerToken: false, managerToken: false };
  await api.updateCluster({ version, spec: { ...spec, encryptNetworks: true }, rotate });
}

test("a swarm does not encrypt its networks while a node would lose them", async () => {
  const { swarm } = await setup({}, engineNode("old"), nodeWith("new", { wireGuardKey: KEY }));
  await expect(encryptSwarm(swarm)).rejects.toThrow("These nodes have no WireGuard");
  expect(swarm.store.view().byName("network", "front")?.spec.encrypted).toBeUndefined();
});

test("a swarm does not encrypt its networks while a node of an earlier release would stall that", async () => {
  const { swarm } = await setup({}, nodeWith("old", { wireGuardKey: KEY }));
  await expect(encryptSwarm(swarm)).rejects.toThrow("Some nodes run an earlier release");
});

test("the only node works without WireGuard, and no other joins until it has got that", async () => {
  const swarm = new AddressSwarm(1);
  const { store } = swarm;
  await swarm.initialise();
  const describeWith = (engine: Partial<NodeDescription["engine"]>) => {
    const { description } = nodeWith("m1", { features: [ENCRYPTION_STAGES_FEATURE], ...engine });
    return store.update((tx) => tx.update({ ...tx.get("node", idOf("m1"))!, description }));
  };
  const request = {
    role: "worker",
    availability: "active",
    hostname: "b",
    address: "b:1",
  } as const;
  const join = () => addNode(store, request, { newId: () => idOf("n2") });
  await describeWith({});
  await encryptSwarm(swarm);
  const { id, spec } = await swarm.api.createNetwork({
    spec: smallNetwork("front", "10.0.1.0/24"),
  });
  expect(spec.encrypted).toBeUndefined();
  await expect(join()).rejects.toThrow("its only node has no WireGuard");

  await describeWith({ wireGuardKey: KEY });
  const reconciler = createEncryptionReconciler({ store });
  for (const stage of ["accepting", "sending", "done"]) {
    await reconciler.reconcile("networks", new AbortController().signal);
    expect(store.view().get("network", id)?.encryptionStage).toBe(stage);
  }
  await join();
});

test("a swarm that encrypts its networks runs processes on a node that has only a relay", async () => {
  const swarm = new AddressSwarm(1);
  await swarm.initialise(nodeWith("relay", { networks: [], relay: { port: 4789 } }));
  await encryptSwarm(swarm);
  const network = await swarm.api.createNetwork({ spec: smallNetwork("front", "10.0.1.0/24") });
  const networks = [{ networkId: network.id, aliases: [] }];
  const task = { ...defaultTaskSpec({ image: "process", args: ["true"] }), networks };
  const { id } = await swarm.api.createService({ spec: serviceSpec("web", { task }) });
  await swarm.plan();
  expect(network.spec.encrypted).toBe(true);
  expect([...swarm.store.view().tasksOfService(id)][0]?.nodeId).toBe(idOf("relay"));
});
