import { DEFAULT_UPDATE_CONFIG, type Node, type Service } from "@waggle/swarm-state";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { planMoves } from "../../src/planner/rebalance.ts";
import type { TaskMove } from "../../src/planner/rebalance.ts";
import { UsageTable } from "../../src/planner/scheduler/usage-table.ts";
import { FakeState, makeCluster, makeNode, makeService, makeTask, taskSpec } from "./fixtures.ts";
import { Simulation } from "./simulation.ts";

/** What a rebalance of all services would move, one service after the other. */
function movesOf(state: FakeState): TaskMove[] {
  const usage = new UsageTable();
  usage.update(state, undefined);
  const options = { view: state, nodes: usage.nodes(), nowMs: state.nowMs };
  return [...state.list("service")].flatMap((service) => [...planMoves(options, service)]);
}

const texts = (moves: readonly TaskMove[]) =>
  moves.map(({ task, from, to, reason }) => `${task.id}: ${from.id} → ${to.id}, ${reason}`);

/** A state with `counts[i]` tasks of service `web` on node `n<i + 1>`. */
function placed(service: Service, nodes: readonly Node[], counts: readonly number[]): FakeState {
  const state = new FakeState(makeCluster(5), service, ...nodes);
  let slot = 0;
  for (const [at, count] of counts.entries()) {
    for (let number = 0; number < count; number++) {
      slot++;
      const rest = { nodeId: `n${at + 1}`, serviceId: service.id, createdAtMs: slot };
      state.put(makeTask(`${service.id}${slot}`, slot, rest));
    }
  }
  return state;
}

const inZone = (id: string, zone: string): Node => {
  const node = makeNode(id);
  return { ...node, spec: { ...node.spec, labels: { zone } } };
};

describe("a rebalance", () => {
  it("moves the newest tasks to a new node, as few as possible, and says why", () => {
    const nodes = [makeNode("n1"), makeNode("n2"), makeNode("n3")];
    const state = placed(makeService("web", 6), nodes, [3, 3, 0]);
    expect(texts(movesOf(state))).toEqual([
      "web3: n1 → n3, n1 has 3 tasks of the service, n3 has 0",
      "web6: n2 → n3, n2 has 3 tasks of the service, n3 has 1",
    ]);
  });

  it("spreads over labels first, then over the nodes with the same label", () => {
    const task = {
      ...taskSpec,
      placement: { ...taskSpec.placement, spread: ["node.labels.zone"] },
    };
    const nodes = [inZone("n1", "a"), inZone("n2", "a"), inZone("n3", "b")];
    const state = placed(makeService("web", 6, { task }), nodes, [3, 3, 0]);
    const moves = movesOf(state);
    expect(texts(moves)[0]).toBe(
      "web3: n1 → n3, node.labels.zone=a has 6 tasks of the service, node.labels.zone=b has 0",
    );
    expect(moves).toHaveLength(3);
    expect(moves.filter(({ from }) => from.id === "n1")).toHaveLength(2);
    expect(moves.every(({ to }) => to.id === "n3")).toBe(true);
  });

  it("evens out the number of all tasks, with several services of one task each", () => {
    const state = new FakeState(makeNode("n1"), makeNode("n2"));
    for (let at = 1; at <= 5; at++) {
      state.put(makeService(`s${at}`, 1));
      state.put(makeTask(`t${at}`, 1, { serviceId: `s${at}`, nodeId: "n1" }));
    }
    expect(texts(movesOf(state))).toEqual([
      "t1: n1 → n2, n1 has 5 tasks, n2 has 0",
      "t2: n1 → n2, n1 has 4 tasks, n2 has 1",
    ]);
  });

  it("moves nothing to nodes that cannot run the task, and nothing from paused nodes", () => {
    const paused = makeNode("n2");
    const nodes = [
      makeNode("n1"),
      { ...paused, spec: { ...paused.spec, availability: "pause" } as const },
      makeNode("n3", { status: { state: "down", message: "", address: "" } }),
    ];
    expect(movesOf(placed(makeService("web", 4), nodes, [4, 0, 0]))).toEqual([]);
    expect(movesOf(placed(makeService("web", 4), nodes, [0, 4, 0]))).toEqual([]);
  });
});

/** The number of tasks that must leave their node so that the counts differ by one at most. */
function fewestMoves(counts: readonly number[]): number {
  const total = counts.reduce((sum, count) => sum + count, 0);
  const low = Math.floor(total / counts.length);
  const fuller = total % counts.length;
  return [...counts]
    .sort((a, b) => b - a)
    .reduce((sum, count, at) => sum + Math.max(0, count - low - (at < fuller ? 1 : 0)), 0);
}

it("needs the fewest moves, and leaves nothing to move afterwards", async () => {
  const counts = fc.array(fc.nat(12), { minLength: 1, maxLength: 8 });
  await fc.assert(
    fc.property(counts, (before) => {
      const nodes = before.map((_, at) => makeNode(`n${at + 1}`));
      const state = placed(makeService("web", 1), nodes, before);
      const moves = movesOf(state);
      expect(moves).toHaveLength(fewestMoves(before));
      for (const { task, to } of moves) state.put({ ...state.task(task.id), nodeId: to.id });
      const after = nodes.map(({ id }) => [...state.tasksOfNode(id)].length);
      expect(Math.max(...after) - Math.min(...after)).toBeLessThanOrEqual(1);
      expect(movesOf(state)).toEqual([]);
    }),
    { seed: 20_261_223, numRuns: 300 },
  );
});

it("runs like an update, and the swarm then needs no other one", async () => {
  const seed = fc.integer({ min: 0, max: 2 ** 31 });
  const orders = fc.constantFrom("stop-first" as const, "start-first" as const);
  await fc.assert(
    fc.property(seed, fc.integer({ min: 1, max: 3 }), orders, (start, parallelism, order) => {
      const update = { ...DEFAULT_UPDATE_CONFIG, parallelism, order };
      const spread = start % 2 === 0 ? ["node.labels.zone"] : [];
      const task = { ...taskSpec, placement: { ...taskSpec.placement, spread } };
      const state = new FakeState(makeCluster(5), makeService("web", 9, { update, task }));
      for (const id of ["n1", "n2"]) state.put(inZone(id, "a"));
      const simulation = new Simulation(start, state);
      simulation.untilQuiet();
      for (const id of ["n3", "n4", "n5"]) state.put(inZone(id, id === "n5" ? "a" : "b"));
      simulation.untilQuiet();
      const moves = movesOf(state);
      expect(moves.length).toBeGreaterThan(0);
      const kept = [...state.tasksOfService("web")].filter(
        ({ id }) => !moves.some(({ task }) => task.id === id),
      );
      for (const { task } of moves) state.put({ ...state.task(task.id), mustMove: true });
      let fewest = 9;
      simulation.onStep = () => {
        fewest = Math.min(fewest, simulation.runningReplicas("web"));
      };
      simulation.untilQuiet();
      expect(fewest).toBeGreaterThanOrEqual(order === "start-first" ? 9 : 9 - parallelism);
      expect(movesOf(state)).toEqual([]);
      for (const { id } of kept) expect(state.task(id).desiredState).toBe("running");
      expect(state.get("service", "web")!.updateStatus?.state).toBe("completed");
    }),
    { seed: 20_261_223, numRuns: 30 },
  );
});
