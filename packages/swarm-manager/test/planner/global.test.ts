import {
  DEFAULT_UPDATE_CONFIG,
  type Node,
  type Placement,
  type Service,
  type ServiceSpec,
} from "@waggle/swarm-state";
import { describe, expect, it } from "vitest";
import { DOWN_MESSAGES } from "../../src/planner/causes.ts";
import { createOrchestrator } from "../../src/planner/orchestrator/orchestrator.ts";
import { createReaper } from "../../src/planner/reaper.ts";
import { createScheduler } from "../../src/planner/scheduler/scheduler.ts";
import { createUpdater } from "../../src/planner/updater/updater.ts";
import { createIds, FakeState, makeNode, makeService, makeTask, taskSpec } from "./fixtures.ts";

const none = { services: new Set<string>(), nodes: new Set<string>(), tasks: new Set<string>() };

function globalService(more: Partial<ServiceSpec> = {}, rest: Partial<Service> = {}): Service {
  return makeService("web", 0, { mode: { type: "global" }, ...more }, rest);
}

const placed = (placement: Partial<Placement>) =>
  globalService({ task: { ...taskSpec, placement: { ...taskSpec.placement, ...placement } } });

/** A node with other availability, labels or state. */
function nodeLike(
  id: string,
  spec: Partial<Node["spec"]>,
  state: Node["status"]["state"] = "ready",
): Node {
  const node = makeNode(id);
  return { ...node, spec: { ...node.spec, ...spec }, status: { ...node.status, state } };
}

/**
 * The service with a task that runs on `n1`. `see` plans what a change of a node calls for, and
 * gives its tasks.
 */
function setup(service = globalService(), node = makeNode("n1")) {
  const state = new FakeState(node, service);
  state.put(makeTask("a", 0, { spec: service.spec.task }));
  const orchestrator = createOrchestrator({ newId: createIds() });
  expect(state.run(orchestrator).changes).toEqual([]);
  const see = (changed: Node) => {
    state.put(changed);
    state.run(orchestrator, { ...none, nodes: new Set([changed.id]) });
    return state.summary().filter((line) => line.endsWith(changed.id));
  };
  return { state, see, orchestrator };
}

describe("nodes that join", () => {
  it("get a task, which the scheduler leaves on its node", () => {
    const { state, see } = setup();
    expect(see(makeNode("n2"))).toEqual(["t000001 0 running new n2"]);
    state.run(createScheduler());
    expect(state.summary()[1]).toBe("t000001 0 running assigned n2");
  });

  const arm = [{ os: "linux", architecture: "arm64" }];
  it.each<[string, Service, Node]>([
    ["down", globalService(), nodeLike("n2", {}, "down")],
    ["drained", globalService(), nodeLike("n2", { availability: "drain" })],
    ["paused", globalService(), nodeLike("n2", { availability: "pause" })],
    ["not described yet", globalService(), { ...makeNode("n2"), description: undefined }],
    ["excluded by a constraint", placed({ constraints: ["node.id != n2"] }), makeNode("n2")],
    ["of another platform", placed({ platforms: arm }), makeNode("n2")],
    [
      "without a container engine",
      globalService({
        task: { ...taskSpec, container: { ...taskSpec.container, image: "nginx" } },
      }),
      makeNode("n2"),
    ],
  ])("get none while they are %s", (_, service, node) => {
    const state = new FakeState(service, node);
    expect(state.run(createOrchestrator({ newId: createIds() })).changes).toEqual([]);
  });
});

describe("a node that changes", () => {
  it.each<[string, Node]>([
    ["drained", nodeLike("n1", { availability: "drain" })],
    [
      "shut down",
      makeNode("n1", { status: { state: "down", message: DOWN_MESSAGES.shutDown, address: "" } }),
    ],
    ["without the label", nodeLike("n1", { labels: { zone: "b" } })],
  ])("loses its task when it is %s, and gets a new one when it is back", (_, changed) => {
    const home = nodeLike("n1", { labels: { zone: "a" } });
    const { state, see } = setup(placed({ constraints: ["node.labels.zone == a"] }), home);
    expect(see(changed)).toEqual(["a 0 shutdown running n1"]);
    expect(see(home)).toEqual(["a 0 shutdown running n1", "t000001 0 ready new n1"]);
    state.setState("a", "shutdown");
    see(home);
    expect(state.task("t000001").desiredState).toBe("running");
  });

  it("keeps its task while it is paused, and gets no other until it is active", () => {
    const { state, see } = setup(placed({ constraints: ["node.labels.zone != b"] }));
    const paused = nodeLike("n1", { availability: "pause", labels: { zone: "b" } });
    expect(see(paused)).toEqual(["a 0 running running n1"]);
    state.setState("a", "failed");
    expect(see(paused)).toEqual(["a 0 shutdown failed n1"]);
    expect(see(makeNode("n1"))).toEqual(["a 0 shutdown failed n1", "t000001 0 running new n1"]);
  });

  it("keeps its task while its container engine is away", () => {
    const node = makeNode("n1");
    const withEngines = (...executors: string[]): Node => {
      const description = node.description!;
      const engine = { ...description.engine, executors };
      return { ...node, description: { ...description, engine } };
    };
    const container = { ...taskSpec.container, image: "nginx" };
    const service = globalService({ task: { ...taskSpec, container } });
    const { state, see } = setup(service, withEngines("process", "docker"));
    expect(see(withEngines("process"))).toEqual(["a 0 running running n1"]);
    state.setState("a", "failed");
    expect(see(withEngines("process"))).toEqual(["a 0 shutdown failed n1"]);
  });

  it("loses its tasks when it is removed", () => {
    const { state, orchestrator } = setup();
    state.put(makeTask("old", 0, { state: "failed", desiredState: "shutdown" }));
    state.remove("n1");
    state.run(orchestrator, { ...none, nodes: new Set(["n1"]) });
    state.run(createReaper());
    expect(state.summary()).toEqual([]);
  });
});

describe("tasks of a global service", () => {
  it("are restarted on their node after the delay, as often as the policy allows", () => {
    const restart = { ...taskSpec.restart, maxAttempts: 1 };
    const { state, orchestrator } = setup(globalService({ task: { ...taskSpec, restart } }));
    state.setState("a", "failed");
    state.run(orchestrator, { ...none, tasks: new Set(["a"]) });
    expect(state.summary()).toEqual(["a 0 shutdown failed n1", "t000001 0 ready new n1"]);
    expect(state.task("t000001").startAfterMs).toBe(state.nowMs + 5_000);
    state.nowMs += 5_000;
    state.run(orchestrator);
    state.setState("t000001", "failed");
    state.run(orchestrator);
    expect(state.summary()).toEqual(["a 0 shutdown failed n1", "t000001 0 shutdown failed n1"]);
  });

  it("wait until their node has room, and report that with Docker's text", () => {
    const reservations = { nanoCpus: 3e9, memoryBytes: 0 };
    const state = new FakeState(makeNode("n1"), globalService());
    state.put(makeTask("other", 1, { serviceId: "db", spec: { ...taskSpec, reservations } }));
    const waiting = { nodeId: "n1", state: "new", spec: { ...taskSpec, reservations } } as const;
    state.put(makeTask("a", 0, waiting));
    state.run(createScheduler());
    expect(state.task("a").status).toMatchObject({
      state: "pending",
      error: "insufficient resources on 1 node",
    });
    state.setState("other", "complete");
    state.run(createScheduler(), { ...none, tasks: new Set(["other"]) });
    expect(state.task("a").status).toMatchObject({ state: "assigned", error: "" });
  });

  it("are updated node by node; a paused node follows when it is active again", () => {
    const updated = globalService(
      { task: { ...taskSpec, forceUpdate: 1 } },
      { specVersion: 2, previousSpec: globalService().spec },
    );
    const state = new FakeState(
      makeNode("n1"),
      makeNode("n2"),
      nodeLike("n3", { availability: "pause" }),
      updated,
    );
    for (const id of ["n1", "n2", "n3"]) state.put(makeTask(`a-${id}`, 0, { nodeId: id }));
    const updater = createUpdater({ newId: createIds() });
    const reach = (id: string) => {
      state.put({ ...state.task(id), desiredState: "running" });
      state.setState(id, "running");
      state.run(updater);
    };
    state.run(updater);
    expect(state.summary()).toEqual([
      "a-n1 0 shutdown running n1",
      "a-n2 0 running running n2",
      "a-n3 0 running running n3",
      "t000001 0 ready new n1",
    ]);
    reach("t000001");
    reach("t000002");
    state.nowMs += 5_000;
    state.run(updater);
    expect(state.get("service", "web")!.updateStatus!.state).toBe("completed");
    expect(state.task("a-n3").desiredState).toBe("running");
    state.put(makeNode("n3"));
    state.run(updater, { ...none, nodes: new Set(["n3"]) });
    expect(state.summary().slice(2)).toContain("t000003 0 ready new n3");
  });

  it("that publish a port on their node stop first, whatever the order of the update", () => {
    const port = { name: "", protocol: "tcp", targetPort: 80, publishedPort: 80 } as const;
    const endpoint = { mode: "vip", ports: [{ ...port, publishMode: "host" }] } as const;
    const update = { ...DEFAULT_UPDATE_CONFIG, order: "start-first" } as const;
    const task = { ...taskSpec, forceUpdate: 1 };
    const service = globalService({ endpoint, update, task }, { specVersion: 2 });
    const state = new FakeState(makeNode("n1"), service, makeTask("a", 0));
    state.run(createUpdater({ newId: createIds() }));
    expect(state.summary()).toEqual(["a 0 shutdown running n1", "t000001 0 ready new n1"]);
    expect(state.task("t000001").hostPorts).toEqual(endpoint.ports);
  });
});
