import { createLocalProposer, createSwarmStore } from "@waggle/swarm-state";
import { dependencyKey, taskStateRank } from "@waggle/swarm-state/internal";
import type {
  Dependency,
  ObjectDraft,
  SwarmObject,
  SwarmStore,
  Task,
  TaskState,
  Transaction,
} from "@waggle/swarm-state";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { AssignmentSource } from "../../src/dispatcher/assignments.ts";
import { follow, ModelAgent } from "../support/model-agent.ts";
import { naiveDependencies } from "../support/naive-assignments.ts";
import {
  addresses,
  file,
  network,
  networkNode,
  networkTask,
  port,
  service,
  using,
  type NetworkName,
} from "../support/network-samples.ts";
import { idOf, taskStatus } from "../support/samples.ts";

const NODES = ["n1", "n2", "n3"] as const;
const FILES = ["f1x", "f2x"] as const;
const SERVICES = ["web", "db"] as const;

/** Any subset of the networks. */
const networks = fc.subarray<NetworkName>(["ingress", "front", "back"]);
const taskName = fc.nat(9).map((at) => `t${at}x`);
const nodeName = fc.constantFrom(...NODES);
const state = fc.constantFrom<TaskState>("pending", "assigned", "running", "failed", "shutdown");

/**
 * A change that the store may refuse, e.g. because an address is taken. `created` names all tasks
 * so far: no id comes twice.
 */
type Write = (tx: Transaction, created: Set<string>) => void;

/** Writes the object, whether or not it is there. */
const put = (tx: Transaction, draft: ObjectDraft<SwarmObject>): void => {
  const stored = tx.get(draft.kind, draft.id);
  if (stored === undefined) tx.create<SwarmObject>(draft);
  else tx.update({ ...stored, ...draft } as SwarmObject);
};
const editTask = (tx: Transaction, name: string, edit: (task: Task) => Task): void => {
  const task = tx.get("task", idOf(name));
  if (task !== undefined) tx.update(edit(task));
};

const write: fc.Arbitrary<Write> = fc.oneof(
  // Few addresses, so that one is often given to another task as soon as it is free.
  fc
    .record({
      name: taskName,
      on: nodeName,
      last: fc.integer({ min: 10, max: 13 }),
      networks,
      state,
      secrets: fc.subarray([...FILES]),
      configs: fc.subarray([...FILES]),
    })
    .map(({ name, on, secrets, configs, ...sample }): Write => (tx, created) => {
      if (created.has(name)) return;
      created.add(name);
      tx.create(using(networkTask(name, on, sample), { secrets, configs }));
    }),
  fc.record({ name: taskName, state }).map(
    ({ name, state: next }): Write =>
      (tx) =>
        editTask(tx, name, (task) =>
          // Observed states only move forward.
          taskStateRank(next) > taskStateRank(task.status.state)
            ? { ...task, status: taskStatus(next) }
            : task,
        ),
  ),
  fc
    .record({ name: taskName, desired: fc.constantFrom("running" as const, "shutdown" as const) })
    .map(
      ({ name, desired }): Write =>
        (tx) =>
          editTask(tx, name, (task) => ({ ...task, desiredState: desired })),
    ),
  fc.record({ name: taskName, networks, last: fc.integer({ min: 10, max: 13 }) }).map(
    ({ name, last, networks: names }): Write =>
      (tx) =>
        editTask(tx, name, (task) => ({ ...task, addresses: addresses(last, ...names) })),
  ),
  fc.record({ on: nodeName, networks }).map(
    ({ on, networks: names }): Write =>
      (tx) =>
        put(tx, networkNode(on, NODES.indexOf(on) + 1, ...names)),
  ),
  fc
    .record({ on: nodeName, down: fc.boolean(), host: fc.nat(3), key: fc.nat(2) })
    .map(({ on, down, host, key }): Write => (tx) => {
      const node = tx.get("node", idOf(on));
      if (node?.description === undefined) return;
      const address = `10.1.1.${host}:4000`;
      const wireGuardKey = Buffer.alloc(32, key).toString("base64");
      const engine = { ...node.description.engine, wireGuardKey };
      tx.update({
        ...node,
        description: { ...node.description, address, engine },
        status: { ...node.status, state: down ? "down" : "ready" },
      });
    }),
  fc
    .record({
      name: fc.constantFrom(...SERVICES),
      names: fc.subarray<NetworkName>(["front", "back"]),
      aliases: fc.subarray(["www", "api"]),
      isPublished: fc.boolean(),
    })
    .map(({ name, names, aliases, isPublished }): Write => (tx) => {
      const last = 100 + SERVICES.indexOf(name);
      const ports = isPublished ? [port(8000 + last, "ingress"), port(9000, "host")] : [];
      const inEach = Object.fromEntries(names.map((each) => [each, aliases]));
      put(tx, service(name, { last, networks: inEach, ports }));
    }),
  fc
    .record({
      kind: fc.constantFrom("secret" as const, "config" as const),
      id: fc.constantFrom(...FILES),
      data: fc.base64String(),
    })
    .map(
      ({ kind, id, data }): Write =>
        (tx) =>
          put(tx, file(kind, id, data)),
    ),
  fc
    .oneof(
      fc.record({ kind: fc.constant("task" as const), name: taskName }),
      fc.record({ kind: fc.constant("service" as const), name: fc.constantFrom(...SERVICES) }),
      fc.record({
        kind: fc.constantFrom("secret" as const, "config" as const),
        name: fc.constantFrom(...FILES),
      }),
      fc.record({ kind: fc.constant("network" as const), name: fc.constant("back") }),
      fc.record({ kind: fc.constant("node" as const), name: fc.constant("n3") }),
    )
    .map(({ kind, name }): Write => (tx) => {
      if (tx.get(kind, idOf(name)) !== undefined) tx.delete(kind, idOf(name));
    }),
);

type Step =
  | { readonly type: "write"; readonly writes: readonly Write[] }
  | { readonly type: "read" | "read-one" | "reconnect"; readonly agent: number }
  | { readonly type: "fall-behind" | "restore" };

const agent = fc.nat(NODES.length - 1);
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 10,
    arbitrary: fc.record({
      type: fc.constant("write" as const),
      writes: fc.array(write, { minLength: 1, maxLength: 3 }),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({ type: fc.constantFrom("read" as const, "read-one" as const), agent }),
  },
  { weight: 1, arbitrary: fc.record({ type: fc.constant("reconnect" as const), agent }) },
  {
    weight: 1,
    arbitrary: fc.record({ type: fc.constantFrom("fall-behind" as const, "restore" as const) }),
  },
);

/** A leader, and a follower that can miss entries until it is given a snapshot. */
function openManagers() {
  const proposer = createLocalProposer();
  const now = () => 1_000;
  const leader = createSwarmStore({ proposer, now });
  const follower = createSwarmStore({ proposer, now });
  let isBehind = false;
  proposer.bind((index, data) => {
    leader.apply(index, data);
    if (!isBehind) follower.apply(index, data);
  });
  leader.startLeading();
  const restore = async (): Promise<void> => {
    await follower.restore(leader.view().index, leader.snapshot());
    isBehind = false;
  };
  return { leader, follower, fallBehind: () => (isBehind = true), restore };
}

/** By key, for a comparison that does not mind the order of a service's networks. */
const byKey = (items: Iterable<Dependency>) =>
  Object.fromEntries(
    [...items].map((item) => {
      const sorted =
        item.kind === "endpoint"
          ? item.networks.toSorted((a, b) => (a.networkId < b.networkId ? -1 : 1))
          : undefined;
      return [dependencyKey(item), sorted === undefined ? item : { ...item, networks: sorted }];
    }),
  );

/** Reads; no secret may come to a node without a task that uses it. */
function read(model: ModelAgent, nodeId: string, store: SwarmStore, count?: number): void {
  const sent = model.read(count).flatMap(({ dependencies = [] }) => dependencies);
  const needed = new Set(naiveDependencies(store.view(), nodeId).map(dependencyKey));
  expect(sent.filter((item) => item.kind === "secret" && !needed.has(dependencyKey(item)))).toEqual(
    [],
  );
}

/** What must hold for an agent that has read all its messages. */
function check(model: ModelAgent, nodeId: string, store: SwarmStore): void {
  expect(byKey(model.dependencies.values())).toEqual(
    byKey(naiveDependencies(store.view(), nodeId)),
  );
  const view = store.view();
  const own = new Set(view.get("node", nodeId)?.addresses?.map(({ networkId }) => networkId));
  const assigned = [...view.tasksOfNode(nodeId)].filter(({ status }) => status.state !== "pending");
  // A new task may wait for the networks of its node.
  const due = assigned.filter(
    ({ status, desiredState, addresses: ofTask = [] }) =>
      status.state !== "assigned" ||
      desiredState === "shutdown" ||
      ofTask.every(({ networkId }) => own.has(networkId)),
  );
  const ids = (tasks: readonly Task[]) => tasks.map(({ id }) => id);
  expect([...model.tasks.keys()]).toEqual(expect.arrayContaining(ids(due)));
  expect(ids(assigned)).toEqual(expect.arrayContaining([...model.tasks.keys()]));
  const missing = [...model.missingNetworks].filter((id) => view.get("network", id) !== undefined);
  expect(missing).toEqual([]);
}

test("an agent's assignments match the state after any changes, restores and lost sessions", async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40, size: "max" }), async (steps) => {
      const { leader, follower, fallBehind, restore } = openManagers();
      const source = new AssignmentSource(() => follower.view());
      follow(follower, source);
      await leader.update((tx) => {
        for (const name of ["ingress", "back"] as const) tx.create(network(name));
        const front = network("front");
        tx.create({ ...front, spec: { ...front.spec, encrypted: true } });
        for (const [at, name] of NODES.entries()) tx.create(networkNode(name, at + 1, "front"));
      });
      const created = new Set<string>();
      const agents = NODES.map(
        (name, at) => new ModelAgent(source, idOf(name), { resumes: at > 0 }),
      );
      for (const each of steps) {
        if (each.type === "write") {
          const write = (tx: Transaction): void =>
            each.writes.forEach((change) => change(tx, created));
          await leader.update(write).catch(() => undefined);
        } else if (each.type === "read") agents[each.agent]!.read();
        else if (each.type === "read-one") agents[each.agent]!.read(1);
        else if (each.type === "reconnect") agents[each.agent]!.reconnect();
        else if (each.type === "restore") await restore();
        else fallBehind();
      }
      for (const [at, model] of agents.entries()) {
        read(model, idOf(NODES[at]!), follower);
        check(model, idOf(NODES[at]!), follower);
        model.close();
      }
    }),
    { numRuns: 200 },
  );
});
