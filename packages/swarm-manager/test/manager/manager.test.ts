import { createLocalProposer, createSwarmStore, STATE_VERSION } from "@waggle/swarm-state";
import { secretSchema } from "@waggle/swarm-state/schema";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { WRITE_METHODS } from "../../src/api/control-methods.ts";
import {
  CONTROL_WRITES,
  ControlError,
  createManager,
  type Explanation,
  LEADER_CALLS,
  type ManagerChannels,
} from "../../src/index.ts";
import { service } from "../features/stacks/staged-stack.ts";
import { createFakeGossip } from "../support/fake-gossip.ts";
import { createFakeRaft } from "../support/fake-raft.ts";
import { createManualClock, settle } from "../support/manual-clock.ts";
import { change, create } from "../support/open-store.ts";
import {
  createIds,
  description,
  idOf,
  managerNode,
  serviceSpec,
  taskStatus,
} from "../support/samples.ts";
import { createMemoryChannel } from "../support/memory-channel.ts";

/** Manager `m1` on a store and a Raft group of its own; `called` has what it asked of others. */
function setup({ holdStateVersion = false } = {}) {
  const proposer = createLocalProposer();
  const store = createSwarmStore({ proposer, now: () => 1_000 });
  proposer.bind((index, data) => store.apply(index, data));
  const raft = createFakeRaft();
  const called: string[] = [];
  const ended: unknown[] = [];
  /** Another manager; by default it answers everything with nothing. */
  const other: { answer: ManagerChannels["call"] } = { answer: () => Promise.resolve(null) };
  const call: ManagerChannels["call"] = (raftId, method, ...rest) => {
    called.push(`${raftId} ${method}`);
    return other.answer(raftId, method, ...rest);
  };
  const clock = createManualClock();
  const manager = createManager({
    self: { nodeId: idOf("m1"), raftId: 1, address: "10.0.0.1:2377" },
    store,
    raft,
    gossip: createFakeGossip(),
    channels: { call, probe: () => Promise.resolve() },
    newId: createIds(),
    newRaftId: () => 2,
    clock,
    holdStateVersion,
    onEnded: (reason) => ended.push(reason),
  });
  return {
    store,
    raft,
    manager,
    called,
    ended,
    clock,
    other,
    lead: async () => {
      raft.emit({ type: "leading" });
      await manager.initialised(AbortSignal.timeout(1_000));
    },
    follow: (leader: number | undefined) => {
      raft.leader = leader;
      raft.emit({ type: "role", role: "follower", leader });
    },
  };
}

describe("a manager", () => {
  it("creates the first objects of a swarm when it leads", async () => {
    const { manager, lead } = setup();
    await expect(manager.initialised(AbortSignal.abort(new Error("late")))).rejects.toThrow("late");
    await lead();
    const [first] = await manager.control.listNodes();
    expect(first).toMatchObject({
      node: { id: idOf("m1"), manager: { raftId: 1, address: "10.0.0.1:2377" } },
      manager: { leader: true },
    });
    await manager.initialised(AbortSignal.timeout(1_000));
  });

  it("records its address when it was started at another one", async () => {
    const { store, lead, follow } = setup();
    await lead();
    const manager = { raftId: 1, address: "10.0.0.9:2377", stateVersion: STATE_VERSION };
    await change(store, ["node", idOf("m1")], (node) => ({ ...node, manager }));
    follow(2);
    await lead();
    await settle();
    expect(store.view().get("node", idOf("m1"))?.manager).toEqual({
      ...manager,
      address: "10.0.0.1:2377",
    });
  });

  it("finds another manager with a quorum, which confirms a read for it", async () => {
    const { store, manager, lead, other, clock, raft } = setup();
    expect(await manager.findQuorum()).toBeUndefined();
    await lead();
    await create(store, managerNode("m2", 2), managerNode("m3", 3));
    other.answer = (raftId) => Promise.resolve(raftId === 3);
    expect(await manager.findQuorum()).toMatchObject({ nodeId: idOf("m3"), raftId: 3 });
    other.answer = () => Promise.reject(new ControlError("unavailable", "down"));
    expect(await manager.findQuorum()).toBeUndefined();
    other.answer = () => new Promise(() => undefined);
    const found = manager.findQuorum();
    await clock.advance(5_000);
    expect(await found).toBeUndefined();

    expect(await manager.answer("confirmQuorum", null)).toBe(true);
    raft.read = () => Promise.reject(new Error("no quorum"));
    await expect(manager.answer("confirmQuorum", null)).rejects.toThrow("no quorum");
  });

  it("gives a new service to an agent, and shows what that reports", async () => {
    const { manager, lead, clock } = setup();
    await lead();
    const { nodeId } = await manager.joins.register({
      role: "worker",
      availability: "active",
      hostname: "w",
      address: "10.0.0.2:1",
    });
    const agent = createMemoryChannel();
    manager.acceptSession(agent.manager);
    agent.say({ type: "hello", nodeId, description: description("w") });
    await clock.advance(100);
    const task = {
      ...serviceSpec().task,
      container: { ...serviceSpec().task.container, image: "process" },
    };
    const { id } = await manager.control.createService({
      spec: serviceSpec("web", { task, mode: { type: "replicated", replicas: 1 } }),
    });
    await clock.advance(1_000);
    const [assigned] = agent
      .take()
      .flatMap((message) => (message.type === "assignments" ? message.tasks : []));
    expect(assigned).toMatchObject({ serviceId: id, nodeId });
    const statuses = [{ taskId: assigned!.id, status: taskStatus("running") }];
    agent.say({ type: "status", sequence: 1, statuses });
    await clock.advance(1_000);
    expect(agent.take()).toContainEqual({ type: "status-acknowledged", sequence: 1 });
    expect(await manager.control.getService(id)).toMatchObject({ runningTasks: 1 });
  });

  it("forwards writes and the reports of its sessions to another leader", async () => {
    const { manager, called, lead, follow } = setup();
    await lead();
    const agent = createMemoryChannel();
    manager.acceptSession(agent.manager);
    follow(7);
    agent.say({ type: "hello", nodeId: idOf("m1"), description: description("m1") });
    await settle();
    await manager.control.removeService({ id: "any" });
    expect(called).toEqual(["7 announceSessions", "7 sessionOpened", "7 removeService"]);
  });

  it("does not pass on an invalid answer of the leader, and does not repeat the write", async () => {
    const { manager, called, follow, other } = setup();
    follow(7);
    other.answer = () => Promise.resolve({ kind: "service" });
    await expect(manager.control.createService({ spec: serviceSpec() })).rejects.toMatchObject({
      code: "unknown-outcome",
    });
    expect(called.filter((call) => call === "7 createService")).toHaveLength(1);
  });

  it("waits for a leader while none is known", async () => {
    const { manager, called, follow, clock } = setup();
    follow(undefined);
    expect(manager.hasLeader()).toBe(false);
    const removal = manager.control.removeService({ id: "any" });
    await settle();
    expect(called).toEqual([]);
    follow(7);
    await clock.advance(0);
    await removal;
    expect(called).toContain("7 removeService");
  });

  it("notices that the group removed it, and then retries nothing", async () => {
    const { manager, raft, ended, follow } = setup();
    expect([manager.isMember(), manager.isRemoved()]).toEqual([true, false]);
    follow(undefined);
    raft.voters.splice(0);
    raft.emit({ type: "removed" });
    expect([manager.isMember(), manager.isRemoved()]).toEqual([false, true]);
    expect(ended).toEqual(["removed"]);
    await expect(manager.control.removeService({ id: "any" })).rejects.toMatchObject({
      code: "no-leader",
    });
  });

  it("ends its sessions before Raft", async () => {
    const { manager, raft, lead } = setup();
    await lead();
    const agent = createMemoryChannel();
    manager.acceptSession(agent.manager);
    const stopped = manager.stop();
    expect(agent.state).toBe("destroyed");
    expect(raft.calls).toEqual([]);
    await stopped;
    expect(raft.calls).toEqual(["stop"]);
  });
});

describe("background work that fails", () => {
  const spec = (stack: string) => ({
    services: [service(`${stack}_web`)],
    networks: [],
    secrets: [],
    configs: [],
  });

  /** The writes of the leader for stack `bad` fail until `mend`. */
  async function withFailingStack() {
    const world = setup();
    const { store, manager, lead, clock } = world;
    await lead();
    await clock.advance(0);
    for (const name of ["bad", "good"]) {
      await manager.control.deployStack({ name, spec: spec(name) });
    }
    const update = store.update.bind(store);
    const full = Object.assign(new Error("no space left on device"), { code: "ENOSPC" });
    const spy = vi.spyOn(store, "update").mockImplementation((write) =>
      update((tx) => {
        const result = write(tx);
        if (tx.byName("service", "bad_web") !== undefined) throw full;
        return result;
      }),
    );
    await clock.advance(3_500);
    return { ...world, mend: () => spy.mockRestore() };
  }

  const failingOf = ({ findings }: Pick<Explanation, "findings">) =>
    findings
      .filter(({ cause }) => cause === "work-failing")
      .map(({ text, details }) => [text, ...details]);
  const finding = [
    "The leader cannot continue with stack bad: no space left on device",
    "3 attempts in a row failed. The leader tries again.",
  ];

  it("delays no other work, and is explained until it succeeds", async () => {
    const { store, manager, clock, mend } = await withFailingStack();
    const { control } = manager;
    const good = store.view().byName("service", "good_web")!;
    expect(manager.failingWork()).toMatchObject([
      { reconciler: "stacks", key: "bad", code: "ENOSPC", count: 3 },
    ]);
    expect(failingOf(await control.explainStack("bad"))).toEqual([finding]);
    expect(failingOf(await control.explain({ kind: "node", id: idOf("m1") }))).toEqual([finding]);
    expect(failingOf(await control.explainStack("good"))).toEqual([]);
    expect(failingOf(await control.explain({ kind: "service", id: good.id }))).toEqual([]);
    mend();
    await clock.advance(4_000);
    expect(store.view().byName("service", "bad_web")).toBeDefined();
    expect(manager.failingWork()).toEqual([]);
  });

  it("is explained by a follower, which asks the leader", async () => {
    const { manager, follow, other } = await withFailingStack();
    const answer = await manager.answer("getFailingWork", { stack: "bad" });
    follow(2);
    expect(manager.failingWork()).toEqual([]);
    other.answer = (_raftId, method) =>
      Promise.resolve(method === "getFailingWork" ? answer : null);
    expect(failingOf(await manager.control.explainStack("bad"))).toEqual([finding]);
  });

  it("is left out if the leader fails, or does not answer", async () => {
    const { manager, follow, other, clock } = await withFailingStack();
    follow(2);
    other.answer = () => Promise.reject(new ControlError("unavailable", "down"));
    expect(failingOf(await manager.control.explainStack("bad"))).toEqual([]);
    other.answer = (_raftId, _method, _params, options) =>
      new Promise((_resolve, reject) => options?.signal?.addEventListener("abort", reject));
    const explained = manager.control.explainStack("bad");
    await clock.advance(2_000);
    expect(failingOf(await explained)).toEqual([]);
  });
});

describe("content of a later state version", () => {
  const file = { name: "key", labels: {}, data: "a2V5" };
  const [NEXT, LATER] = [STATE_VERSION + 1, STATE_VERSION + 2];
  const newest = () => ({ stateVersion: LATER, path: "spec" });

  /** Marks a schema or a method as a later release would, until the test ends. */
  function mark(target: object, key: "newest" | "since", value: unknown): void {
    Reflect.set(target, key, value);
    onTestFinished(() => void Reflect.deleteProperty(target, key));
  }

  /** The swarm and `manager-2` have the version `NEXT`. The other manager has `LATER`. */
  async function setupMixed(options?: { holdStateVersion: boolean }) {
    const parts = setup(options);
    await parts.lead();
    await create(parts.store, { ...managerNode("m2", 2), description: description("manager-2") });
    parts.raft.voters.push(2);
    const announce = async (id: string, stateVersion: number): Promise<void> => {
      const announcement = { managerId: idOf(id), sessions: [], stateVersion };
      await parts.manager.answer("announceSessions", announcement);
      await settle();
    };
    await announce("m2", NEXT);
    await announce("m1", LATER);
    return { ...parts, announce };
  }

  it("is refused with the managers to update, until the last of them has that version", async () => {
    mark(secretSchema, "newest", newest);
    const { manager, announce } = await setupMixed();
    await expect(manager.control.createSecret({ spec: file })).rejects.toMatchObject({
      code: "failed-precondition",
      message:
        "this change needs a newer release on every manager. Not updated yet: manager-2." +
        " Nothing was changed. Update them and try again. If an update is held, end that with `swarm-node machine update --finalize`.",
    });
    const spec = { services: [service("web")], networks: [], secrets: [file], configs: [] };
    await expect(manager.control.planStack({ name: "shop", spec })).rejects.toThrow("manager-2");
    await announce("m2", LATER);
    expect(await manager.control.createSecret({ spec: file })).toMatchObject({ kind: "secret" });
  });

  it("is not sent to a leader that would ignore it, or not know its method", async () => {
    mark(WRITE_METHODS.createSecret.request, "newest", newest);
    mark(WRITE_METHODS.createConfig, "since", LATER);
    const { manager, called, follow } = await setupMixed();
    follow(2);
    await settle();
    called.splice(0);
    const caller = { name: "ann", role: "admin", stacks: [] } as const;
    for (const write of [
      () => manager.control.createSecret({ spec: file }),
      () => manager.control.createConfig({ spec: file }),
      () => manager.control.writeAs({ caller, method: "createSecret", request: { spec: file } }),
    ]) {
      await expect(write()).rejects.toThrow("Not updated yet: manager-2. Nothing was changed.");
    }
    await manager.control.removeService({ id: "any" });
    expect(called).toEqual(["2 removeService"]);
  });

  it("is held back by a manager that announces the swarm's version instead of its own", async () => {
    const { manager } = await setupMixed({ holdStateVersion: true });
    expect(await manager.answer("getStateVersion", null)).toBe(NEXT);
    const withoutState = setup({ holdStateVersion: true }).manager;
    expect(await withoutState.answer("getStateVersion", null)).toBe(20);
  });
});

describe("the calls of other managers", () => {
  const announcement = { managerId: idOf("m1"), sessions: [], stateVersion: STATE_VERSION };

  it("are the writes of the control API and the reports of dispatchers", async () => {
    const { manager, lead } = setup();
    await lead();
    await manager.answer("announceSessions", announcement);
    expect(await manager.answer("createService", { spec: serviceSpec() })).toMatchObject({
      kind: "service",
    });
  });

  it("return this manager's state version", async () => {
    expect(await setup().manager.answer("getStateVersion", null)).toBe(STATE_VERSION);
  });

  it("are refused with invalid parameters", async () => {
    const { manager } = setup();
    for (const method of [...CONTROL_WRITES, ...LEADER_CALLS]) {
      await expect(manager.answer(method, { garbage: method }), method).rejects.toMatchObject({
        name: "ControlError",
        code: "invalid-argument",
      });
    }
  });

  it("are refused with an unknown name, or that of a read", async () => {
    const { manager } = setup();
    for (const method of ["nonesuch", "getCluster", "constructor"]) {
      await expect(manager.answer(method, null)).rejects.toMatchObject({ code: "unimplemented" });
    }
  });
});
