import * as fc from "fast-check";
import {
  DEFAULT_UPDATE_CONFIG,
  type Node,
  type Service,
  type UpdateConfig,
} from "@waggle/swarm-state";
import { describe, expect, it } from "vitest";
import { meetsConstraints } from "../../src/planner/placement.ts";
import { FakeState, makeCluster, makeNode, makeService, taskSpec } from "../planner/fixtures.ts";
import { Simulation } from "../planner/simulation.ts";

const seeds = { seed: 20_260_101, numRuns: 15 };
const seed = fc.integer({ min: 0, max: 2 ** 31 });

/** To be run outside of zone b. */
const zoned = {
  ...taskSpec,
  placement: { ...taskSpec.placement, constraints: ["node.labels.zone != b"] },
};

function swarm(nodeCount: number, ...services: Service[]): FakeState {
  const state = new FakeState(makeCluster(5), ...services);
  for (let node = 1; node <= nodeCount; node++) state.put(makeNode(`n${node}`));
  return state;
}

/**
 * One up-to-date task runs for each replica that the service should have, on a node that may run
 * it.
 */
function expectAtRest(simulation: Simulation, { id }: Service): void {
  const { state } = simulation;
  const { spec, specVersion } = state.get("service", id)!;
  const isSuitable = (node: Node) =>
    node.status.state === "ready" &&
    node.spec.availability === "active" &&
    meetsConstraints(node, spec.task);
  const live = simulation.liveByReplica(id);
  expect(live.size).toBe(
    spec.mode.type === "replicated"
      ? spec.mode.replicas
      : [...state.list("node")].filter(isSuitable).length,
  );
  for (const tasks of live.values()) {
    expect(tasks.map((task) => `${task.desiredState} ${task.status.state}`)).toEqual([
      "running running",
    ]);
    const [task] = tasks;
    expect(task).toMatchObject({ specVersion, spec: spec.task });
    expect(isSuitable(state.get("node", task!.nodeId)!)).toBe(true);
    expect([...state.tasksOfReplica(task!)].length).toBeLessThanOrEqual(5);
  }
  simulation.electLeader();
  expect(simulation.plan()).toBe(0);
}

describe("a swarm without user changes", () => {
  it("reaches its replicas, spread within one, and settles", async () => {
    await fc.assert(
      fc.property(seed, fc.nat(40), fc.integer({ min: 1, max: 9 }), (start, replicas, nodes) => {
        const service = makeService("web", replicas);
        const simulation = new Simulation(start, swarm(nodes, service));
        simulation.untilQuiet();
        expectAtRest(simulation, service);
        const perNode = Array.from(
          simulation.state.list("node"),
          ({ id }) => [...simulation.state.tasksOfNode(id)].length,
        );
        expect(Math.max(...perNode) - Math.min(...perNode)).toBeLessThanOrEqual(1);
      }),
      seeds,
    );
  });

  it("recovers from nodes that fail, leave and are drained, tasks that fail, scaling, updates and new leaders", async () => {
    await fc.assert(
      fc.property(seed, (start) => {
        const isGlobal = start % 3 === 0;
        const mode = isGlobal ? { mode: { type: "global" } as const } : {};
        const services = [makeService("web", 7, mode), makeService("db", 3, { task: zoned })];
        const simulation = new Simulation(start, swarm(6, ...services));
        simulation.failureChance = 0.01;
        for (let step = 0; step < 120; step++) {
          disturb(simulation);
          if (simulation.random() < 0.05) simulation.electLeader();
          simulation.step();
        }
        simulation.failureChance = 0;
        simulation.state.put(makeNode("n1"));
        for (const { id, status, spec } of simulation.state.list("node")) {
          if (status.state === "unknown" || spec.availability === "pause") {
            simulation.state.put(makeNode(id));
          }
        }
        putUpdate(
          simulation.state,
          start % 2 === 0 ? "start-first" : "stop-first",
          simulation.random,
        );
        simulation.untilQuiet();
        for (const { id } of services) {
          const service = simulation.state.get("service", id)!;
          expectAtRest(simulation, service);
        }
      }),
      // Each of the examples once found a fault.
      { ...seeds, examples: [[0], [1], [1_074_510_243]] },
    );
  });
});

function disturb({ state, random }: Simulation): void {
  const dice = random();
  const id = `n${1 + Math.floor(random() * 6)}`;
  const node = makeNode(id);
  const scaled = state.get("service", "web")!;
  const replicas = Math.floor(random() * 10);
  const status = { message: "", address: "" };
  if (dice < 0.02) state.put({ ...node, spec: { ...node.spec, availability: "pause" } });
  else if (dice < 0.05) state.put({ ...node, status: { ...status, state: "down" } });
  else if (dice < 0.1) state.put({ ...node, status: { ...status, state: "unknown" } });
  else if (dice < 0.13) state.remove(id);
  else if (dice < 0.18) state.put({ ...node, spec: { ...node.spec, availability: "drain" } });
  else if (dice < 0.21) state.put({ ...node, spec: { ...node.spec, labels: { zone: "b" } } });
  else if (dice < 0.35) state.put(node);
  else if (dice < 0.38 && scaled.spec.mode.type === "replicated") {
    state.put({ ...scaled, spec: { ...scaled.spec, mode: { type: "replicated", replicas } } });
  } else if (dice < 0.42) putUpdate(state, dice < 0.4 ? "start-first" : "stop-first", random);
}

/** What a user's update does to a service: a new spec, and whatever update there was is over. */
function putUpdate(state: FakeState, order: UpdateConfig["order"], random: () => number): void {
  const service = state.get("service", "web")!;
  const failureAction = (["pause", "continue", "rollback"] as const)[Math.floor(random() * 3)]!;
  const update = {
    ...DEFAULT_UPDATE_CONFIG,
    order,
    failureAction,
    parallelism: Math.floor(random() * 4),
  };
  const restart = { ...taskSpec.restart, delayMs: Math.floor(random() * 3) * 1_000 };
  state.put({
    ...service,
    spec: { ...service.spec, update, task: { ...taskSpec, restart, forceUpdate: state.index } },
    specVersion: service.specVersion + 1,
    previousSpec: service.spec,
    previousSpecVersion: service.specVersion,
    updateStatus: undefined,
  });
}

it.each([1, 5])(
  "one replica leaves a node on which it always fails, with a history of %i",
  (limit) => {
    const state = swarm(2, makeService("web", 1));
    state.put(makeCluster(limit));
    const simulation = new Simulation(1, state);
    simulation.brokenNodes.add("n1");
    for (let step = 0; step < 400; step++) simulation.step();
    const [task] = simulation.liveByReplica("web").values().next().value!;
    expect(task).toMatchObject({ nodeId: "n2", status: { state: "running" } });
  },
);

describe("an update", () => {
  const orders = fc.constantFrom("stop-first" as const, "start-first" as const);

  it("replaces every task, with at most `parallelism` slots down, across a change of leader", async () => {
    await fc.assert(
      fc.property(seed, fc.integer({ min: 0, max: 4 }), orders, (start, parallelism, order) => {
        const replicas = 8;
        const delayMs = start % 2 === 0 ? 0 : 2_000;
        const update = { ...DEFAULT_UPDATE_CONFIG, parallelism, order, delayMs };
        const service = makeService("web", replicas, { update });
        const simulation = new Simulation(start, swarm(4, service));
        simulation.untilQuiet();
        const { state } = simulation;
        const before = state.get("service", "web")!;
        const spec = { ...before.spec, task: { ...taskSpec, forceUpdate: 1 } };
        state.put({ ...before, spec, previousSpec: before.spec, specVersion: 2 });
        let fewest = replicas;
        simulation.onStep = () => {
          const running = simulation.runningReplicas("web");
          fewest = Math.min(fewest, running);
          if (state.get("service", "web")!.updateStatus?.state === "completed") {
            expect(running).toBe(replicas);
          }
          if (simulation.random() < 0.1) simulation.electLeader();
        };
        simulation.untilQuiet();
        expectAtRest(simulation, service);
        const down = parallelism === 0 ? replicas : parallelism;
        expect(fewest).toBeGreaterThanOrEqual(order === "start-first" ? replicas : replicas - down);
        expect(state.get("service", "web")!.updateStatus).toMatchObject({
          state: "completed",
          message: "update completed",
        });
      }),
      seeds,
    );
  });

  it("stops at the first failure: paused, or back on the previous spec", async () => {
    await fc.assert(
      fc.property(
        seed,
        fc.constantFrom("pause" as const, "rollback" as const),
        orders,
        (start, failureAction, order) => {
          const update = { ...DEFAULT_UPDATE_CONFIG, failureAction, order };
          const simulation = new Simulation(start, swarm(3, makeService("web", 5, { update })));
          simulation.untilQuiet();
          const { state } = simulation;
          const before = state.get("service", "web")!;
          const spec = { ...before.spec, task: { ...taskSpec, forceUpdate: 1 } };
          simulation.brokenVersions.add(2);
          state.put({
            ...before,
            spec,
            previousSpec: before.spec,
            previousSpecVersion: 1,
            specVersion: 2,
          });
          for (let step = 0; step < 300; step++) simulation.step();
          const after = state.get("service", "web")!;
          expect(simulation.runningReplicas("web")).toBeGreaterThanOrEqual(4);
          if (failureAction === "pause") {
            expect(after.updateStatus?.state).toBe("paused");
            expect(after.updateStatus?.message).toMatch(
              /^update paused due to failure or early termination of task t\d+$/,
            );
            return;
          }
          expect(after).toMatchObject({
            specVersion: 3,
            spec: before.spec,
            previousSpec: undefined,
          });
          expect(after.updateStatus).toMatchObject({
            state: "rollback-completed",
            message: "rollback completed",
          });
          expectAtRest(simulation, after);
        },
      ),
      seeds,
    );
  });

  it("with start-first completes although no node has room for a second task", () => {
    const update = { ...DEFAULT_UPDATE_CONFIG, order: "start-first" } as const;
    const alone = { ...taskSpec, placement: { ...taskSpec.placement, maxReplicasPerNode: 1 } };
    const simulation = new Simulation(1, swarm(2, makeService("web", 2, { update, task: alone })));
    simulation.untilQuiet();
    const { state } = simulation;
    const before = state.get("service", "web")!;
    const spec = { ...before.spec, task: { ...alone, forceUpdate: 1 } };
    state.put({ ...before, spec, previousSpec: before.spec, specVersion: 2 });
    simulation.untilQuiet();
    expect(state.get("service", "web")!.updateStatus?.state).toBe("completed");
    expectAtRest(simulation, before);
  });

  it("is rolled back with the rollback settings, whatever those of the update are", async () => {
    await fc.assert(
      fc.property(seed, fc.integer({ min: 1, max: 3 }), orders, (start, parallelism, order) => {
        const replicas = 8;
        const update = { ...DEFAULT_UPDATE_CONFIG, parallelism: 0 };
        const rollback = { ...DEFAULT_UPDATE_CONFIG, parallelism, order };
        const service = makeService("web", replicas, { update, rollback });
        const simulation = new Simulation(start, swarm(4, service));
        simulation.untilQuiet();
        const { state } = simulation;
        const before = state.get("service", "web")!;
        // As the control API does for `docker service rollback`.
        state.put({
          ...before,
          spec: { ...before.spec, task: { ...taskSpec, forceUpdate: 1 } },
          previousSpec: before.spec,
          specVersion: 2,
          updateStatus: {
            state: "rollback-started",
            startedAtMs: state.nowMs,
            completedAtMs: undefined,
            message: "manually requested rollback",
          },
        });
        let fewest = replicas;
        simulation.onStep = () => {
          fewest = Math.min(fewest, simulation.runningReplicas("web"));
          if (simulation.random() < 0.1) simulation.electLeader();
        };
        simulation.untilQuiet();
        expectAtRest(simulation, service);
        expect(fewest).toBeGreaterThanOrEqual(
          order === "start-first" ? replicas : replicas - parallelism,
        );
        expect(state.get("service", "web")!.updateStatus?.state).toBe("rollback-completed");
      }),
      seeds,
    );
  });

  it("that fails during a rollback is paused, and never rolled back again", async () => {
    await fc.assert(
      fc.property(seed, orders, (start, order) => {
        const config = { ...DEFAULT_UPDATE_CONFIG, order, failureAction: "rollback" } as const;
        const specs = { update: config, rollback: config };
        const simulation = new Simulation(start, swarm(3, makeService("web", 5, specs)));
        simulation.untilQuiet();
        const { state } = simulation;
        const before = state.get("service", "web")!;
        const bad = { ...before.spec, task: { ...taskSpec, forceUpdate: 1 } };
        const alsoBad = { ...before.spec, task: { ...taskSpec, forceUpdate: 2 } };
        // The rollback gets version 3. Its tasks fail too.
        for (const version of [2, 3]) simulation.brokenVersions.add(version);
        state.put({ ...before, spec: bad, previousSpec: alsoBad, specVersion: 2 });
        const states = new Set<string | undefined>();
        simulation.onStep = () => states.add(state.get("service", "web")!.updateStatus?.state);
        for (let step = 0; step < 300; step++) simulation.step();
        states.delete(undefined);
        expect([...states]).toEqual(["updating", "rollback-started", "rollback-paused"]);
        expect(state.get("service", "web")).toMatchObject({ specVersion: 3, spec: alsoBad });
      }),
      seeds,
    );
  });
});
