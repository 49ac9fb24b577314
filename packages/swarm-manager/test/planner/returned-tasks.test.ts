import type { Node, Service, ServiceSpec, TaskState } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { createOrchestrator } from "../../src/planner/orchestrator/orchestrator.ts";
import {
  createIds,
  FakeState,
  makeCluster,
  makeNode,
  makeService,
  makeTask,
  taskSpec,
} from "./fixtures.ts";

const none = { services: new Set<string>(), nodes: new Set<string>(), tasks: new Set<string>() };

/** Task `a` ran on `n1`, which is down. Its replacement is `t000001`. */
function setup({ spec = {} }: { spec?: Partial<ServiceSpec> } = {}) {
  const service = makeService("web", 1, spec);
  const state = new FakeState(makeCluster(5), makeNode("n2"), service);
  state.put(makeTask("a", 1, { spec: service.spec.task }));
  const orchestrator = createOrchestrator({ newId: createIds() });
  const setNode = (nodeState: Node["status"]["state"], rest: Partial<Node> = {}): string[] => {
    const status = { state: nodeState, message: "", address: "" };
    state.put(makeNode("n1", { status, updatedAtMs: state.nowMs, ...rest }));
    state.run(orchestrator, { ...none, nodes: new Set(["n1"]) });
    return state.summary();
  };
  setNode("down");
  return {
    state,
    service,
    comeBack: (rest?: Partial<Node>) => setNode("ready", rest),
    placeReplacement: (taskState: TaskState): void => {
      state.put({ ...state.task("t000001"), nodeId: "n2" });
      state.setState("t000001", taskState);
    },
    planLater: (): string[] => {
      state.nowMs += 1_000;
      state.run(orchestrator, { ...none, tasks: new Set(["a"]) });
      return state.summary();
    },
  };
}

test("a task stays if its replacement has no node yet", () => {
  const { state, comeBack } = setup();
  expect(comeBack()).toEqual(["a 1 running running n1", "t000001 1 remove new -"]);
  expect(state.task("a")).toMatchObject({ mayStay: undefined, stopCause: undefined });
});

test("a starting replacement is removed after the agent had time to report", () => {
  const { comeBack, placeReplacement, planLater } = setup();
  placeReplacement("starting");
  expect(comeBack()).toEqual(["a 1 shutdown running n1", "t000001 1 running starting n2"]);
  expect(planLater()).toEqual(["a 1 running running n1", "t000001 1 remove starting n2"]);
});

test("it continues if the agent reports that the old task has ended", () => {
  const { state, comeBack, placeReplacement, planLater } = setup();
  placeReplacement("starting");
  comeBack();
  state.setState("a", "failed");
  expect(planLater()).toEqual(["a 1 shutdown failed n1", "t000001 1 running starting n2"]);
});

test("a task that may run only once stays", () => {
  const task = { ...taskSpec, restart: { ...taskSpec.restart, condition: "none" } } as const;
  expect(setup({ spec: { task } }).comeBack()).toEqual(["a 1 running running n1"]);
});

test.each<[string, (run: ReturnType<typeof setup>) => Partial<Node>]>([
  [
    "its replacement runs",
    (run) => {
      run.placeReplacement("running");
      return {};
    },
  ],
  ["its node was drained", () => ({ spec: { ...makeNode("n1").spec, availability: "drain" } })],
  [
    "an update has replaced its replacement",
    ({ state, service }) => {
      const task = { ...taskSpec, forceUpdate: 1 };
      const updated: Service = { ...service, specVersion: 2, spec: { ...service.spec, task } };
      state.put(updated);
      state.put({ ...state.task("t000001"), spec: task, specVersion: 2 });
      return {};
    },
  ],
])("a task is stopped if %s", (_, change) => {
  const run = setup();
  expect(run.state.task("a").mayStay).toBe(true);
  run.comeBack(change(run));
  expect(run.state.task("a")).toMatchObject({ desiredState: "shutdown", mayStay: undefined });
  expect(run.state.task("t000001").desiredState).toBe("running");
});
