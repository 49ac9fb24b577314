import { expect, test } from "vitest";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import type { Executor } from "../src/index.ts";
import { reports, setup, untilState } from "./support/agent.ts";
import { settle } from "./support/clock.ts";
import { createScriptedController } from "./support/controllers.ts";
import { collectAll } from "./support/folder.ts";
import { member } from "./support/dependencies.ts";
import { description } from "./support/managers.ts";
import { peer } from "./support/peers.ts";
import { id, testTask } from "./support/tasks.ts";

test("an agent opens a session, gets assignments and reports statuses", async () => {
  const { agent, clock, events, session } = await setup();
  const first = await session(0);
  expect(first.received).toEqual([
    {
      type: "hello",
      nodeId: id("node1"),
      description,
      offersHeartbeats: true,
      readsMemberStates: true,
      readsShortMembers: true,
    },
  ]);
  first.accept([testTask()], [peer("m1"), peer("m2")]);
  await untilState(agent, id("task1"), "running");
  await clock.advance(50);
  expect(reports(first.received)).toEqual(["1: task1 running"]);
  expect(agent.managers()).toEqual([peer("m1"), peer("m2")]);
  expect(events.filter((event) => event.type !== "task:status")).toEqual([
    { type: "session:opened", manager: peer("m0"), sessionId: "session1" },
    { type: "managers:changed", managers: [peer("m1"), peer("m2")] },
  ]);
});

test("a complete set in several messages is applied after the last one", async () => {
  const { agent, session } = await setup();
  const [a, b] = [testTask({ id: id("a") }), testTask({ id: id("b") })];
  const first = await session(0);
  first.accept([a, b]);
  await untilState(agent, a.id, "running");
  await untilState(agent, b.id, "running");
  const c = testTask({ id: id("c") });
  first.send({ type: "assignments", mode: "complete", tasks: [a], more: true });
  await settle();
  expect(agent.taskStatuses().map(({ taskId }) => taskId)).toEqual([a.id, b.id]);
  first.send({ type: "assignments", mode: "complete", tasks: [c] });
  await untilState(agent, c.id, "running");
  expect(agent.taskStatuses().map(({ taskId }) => taskId)).toEqual([a.id, c.id]);
});

test("listeners learn of a running task whose record was lost", async () => {
  const { events, session } = await setup();
  const status = { ...testTask().status, state: "running" } as const;
  (await session(0)).accept([testTask({ status })]);
  await settle();
  expect(events).toContainEqual({ type: "task:status", taskId: id("task1"), status });
});

test("an image without an executor is rejected", async () => {
  const { agent, session } = await setup();
  (await session(0)).accept([testTask({}, { image: "nginx" })]);
  await untilState(agent, id("task1"), "rejected");
  expect(agent.taskStatuses()[0]!.status.error).toBe(
    'this node has no container engine: image "nginx" cannot run here; ' +
      'use the image name "process" to run a command on the node itself',
  );
});

test("only a complete set of an accepted session removes tasks", async () => {
  const { agent, controllers, directory, events, session } = await setup();
  const first = await session(0);
  first.accept([testTask({ id: id("a") }), testTask({ id: id("b") })]);
  await untilState(agent, id("a"), "running");
  await untilState(agent, id("b"), "running");
  first.cut();
  const second = await session(1);
  second.send({ type: "accepted", sessionId: "s2", managers: [] });
  await settle();
  expect(agent.taskStatuses()).toHaveLength(2);
  second.send({ type: "assignments", mode: "complete", tasks: [testTask({ id: id("b") })] });
  await expect
    .poll(() => events.at(-1), { interval: 1 })
    .toEqual({ type: "task:removed", taskId: id("a") });
  expect(controllers.get(id("a"))!.calls.slice(-2)).toEqual(["shutdown", "remove"]);
  expect(controllers.get(id("b"))!.calls).toEqual(["prepare", "start", "wait"]);
  expect(await readdir(join(directory, "tasks"))).toEqual([id("b")]);
});

test("incremental sets add, change and remove", async () => {
  const { agent, controllers, session } = await setup();
  const first = await session(0);
  first.accept([testTask({ id: id("a") }), testTask({ id: id("b") })]);
  await untilState(agent, id("b"), "running");
  const changed = testTask({ id: id("a"), version: 2, desiredState: "shutdown" });
  first.send({
    type: "assignments",
    mode: "incremental",
    tasks: [changed, testTask({ id: id("c") })],
    removedTaskIds: [id("b"), id("unknown")],
  });
  await untilState(agent, id("a"), "shutdown");
  await untilState(agent, id("c"), "running");
  await expect.poll(() => controllers.get(id("b"))!.calls.at(-1), { interval: 1 }).toBe("remove");
  expect(agent.taskStatuses().map(({ taskId }) => taskId)).toEqual([id("a"), id("c")]);
});

test("unacknowledged reports are sent again to the next manager", async () => {
  const { agent, clock, session } = await setup();
  const first = await session(0);
  first.accept([testTask()]);
  await untilState(agent, id("task1"), "running");
  await clock.advance(50);
  first.cut();
  const second = await session(1);
  second.accept([testTask()]);
  await settle();
  expect(reports(second.received)).toEqual(["1: task1 running"]);
  await clock.advance(1_000);
  second.send({ type: "status-acknowledged", sequence: 1 });
  await settle();
  second.cut();
  const third = await session(2);
  third.accept([testTask({ status: agent.taskStatuses()[0]!.status })]);
  await settle();
  expect(reports(third.received)).toEqual([]);
});

test.for([
  ["a status that the managers have lost", {}],
  ["the end of a pause", { state: "running", message: "paused" }],
] as const)("%s is reported again", async ([, known]) => {
  const { agent, clock, session } = await setup();
  const first = await session(0);
  first.accept([testTask()]);
  await untilState(agent, id("task1"), "running");
  await clock.advance(50);
  first.send({ type: "status-acknowledged", sequence: 1 });
  await settle();
  first.cut();
  const second = await session(1);
  second.accept([{ ...testTask(), status: { ...testTask().status, ...known } }]);
  await clock.advance(50);
  expect(reports(second.received)).toEqual(["1: task1 running"]);
});

test("a stop with tasks sends bye and stops every task", async () => {
  const { agent, controllers, session } = await setup();
  const first = await session(0);
  first.accept([testTask()]);
  await untilState(agent, id("task1"), "running");
  await agent.stop({ tasks: "stop" });
  expect(first.received.at(-1)).toEqual({ type: "bye" });
  expect(first.isOpen()).toBe(false);
  expect(controllers.get(id("task1"))!.calls.slice(-2)).toEqual(["shutdown", "release"]);
});

test("a stop that leaves tasks running sends no bye, and the next agent adopts them", async () => {
  const { agent, controllers, directory, session } = await setup();
  const first = await session(0);
  first.accept([testTask()]);
  await untilState(agent, id("task1"), "running");
  await agent.stop({ tasks: "leave-running" });
  expect(first.received.map(({ type }) => type)).not.toContain("bye");
  expect(controllers.get(id("task1"))!.calls).toEqual(["prepare", "start", "wait", "release"]);
  const next = await setup({ directory });
  await untilState(next.agent, id("task1"), "running");
  await expect
    .poll(() => next.controllers.get(id("task1"))?.calls, { interval: 1 })
    .toEqual(["wait"]);
  next.controllers.get(id("task1"))!.exit(4);
  await untilState(next.agent, id("task1"), "failed");
  (await next.session(0)).accept([testTask()]);
  await settle();
  expect(reports(next.fake.sessions[0]!.received)).toEqual(["1: task1 failed"]);
});

test("tasks beyond the limit are rejected", async () => {
  const { agent, clock, session } = await setup({ tasksMax: 1 });
  const first = await session(0);
  first.accept([testTask({ id: id("a") }), testTask({ id: id("b") })]);
  await untilState(agent, id("a"), "running");
  await clock.advance(50);
  expect(reports(first.received)).toEqual(["1: b rejected", "2: a running"]);
});

test("reads the logs of a known task and of an unknown one", async () => {
  const { agent, session } = await setup();
  (await session(0)).accept([testTask()]);
  await untilState(agent, id("task1"), "running");
  const options = {
    stdout: true,
    stderr: true,
    follow: false,
    signal: new AbortController().signal,
  };
  const lines = await collectAll(agent.taskLogs(id("task1"), options));
  expect(lines.map(({ text }) => Buffer.from(text).toString())).toEqual(["line"]);
  await expect(collectAll(agent.taskLogs("other", options))).rejects.toMatchObject({
    code: "task-unknown",
  });
});

test("a task that no executor takes has an empty log", async () => {
  const { agent, session } = await setup();
  (await session(0)).accept([testTask({}, { image: "nginx" })]);
  await untilState(agent, id("task1"), "rejected");
  const { signal } = new AbortController();
  const options = { stdout: true, stderr: true, follow: true, signal };
  expect(await collectAll(agent.taskLogs(id("task1"), options))).toEqual([]);
});

test("unknown tasks of executors are removed, but only after a complete set", async () => {
  const discarded: string[] = [];
  const executor: Executor = {
    name: "process",
    supports: () => true,
    controller: () => Promise.resolve(createScriptedController()),
    heldTaskIds: () => Promise.resolve([id("task1"), "ghost"]),
    discard: (taskId) => {
      discarded.push(taskId);
      return Promise.resolve();
    },
    removeUnused: () => {
      discarded.push("unused");
      return Promise.resolve();
    },
  };
  const { session } = await setup({ executors: [executor] });
  const first = await session(0);
  expect(discarded).toEqual([]);
  first.accept([testTask()]);
  await expect.poll(() => discarded, { interval: 1 }).toEqual(["ghost", "unused"]);
});

test("a leftover that cannot be removed is retried, and does not block the others", async () => {
  const tries: string[] = [];
  const executor: Executor = {
    name: "process",
    supports: () => true,
    controller: () => Promise.resolve(createScriptedController()),
    heldTaskIds: () => Promise.resolve(["stuck", "ghost"]),
    discard: (taskId) => {
      tries.push(taskId);
      return taskId === "stuck" ? Promise.reject(new Error("busy")) : Promise.resolve();
    },
  };
  const { session } = await setup({ executors: [executor] });
  const first = await session(0);
  first.accept();
  await expect.poll(() => tries, { interval: 1 }).toEqual(["stuck", "ghost"]);
  await settle();
  first.send({ type: "assignments", mode: "complete", tasks: [] });
  await expect.poll(() => tries.slice(2), { interval: 1 }).toContain("stuck");
});

test("options are checked, and an agent starts once", async () => {
  const { agent } = await setup();
  await expect(agent.start()).rejects.toMatchObject({ code: "not-running" });
  await expect(setup({ nodeId: "" })).rejects.toMatchObject({ code: "options-invalid" });
  await expect(setup({ tasksMax: 0 })).rejects.toMatchObject({ code: "options-invalid" });
});

test("a listener that throws does not affect the agent", async () => {
  const { agent, session } = await setup();
  agent.subscribe(() => {
    throw new Error("listener");
  });
  (await session(0)).accept([testTask()]);
  await untilState(agent, id("task1"), "running");
});

test.each(["stop", "keep"] as const)("a removed node's tasks: %s", async (tasksWhenRemoved) => {
  const networks: string[] = [];
  const { agent, controllers, session } = await setup({
    tasksWhenRemoved,
    onNetworks: ({ complete, changed }) => {
      networks.push(`${String(complete)} ${changed.map(({ kind }) => kind).join()}`);
    },
  });
  const first = await session(0);
  first.accept([testTask()], [], [member("m")]);
  await untilState(agent, id("task1"), "running");
  first.send({ type: "refused", fatal: false, reason: "no leader" });
  const second = await session(1);
  expect(controllers.get(id("task1"))!.calls).not.toContain("shutdown");
  second.send({ type: "refused", fatal: true, reason: "node not found" });
  await settle();
  await untilState(agent, id("task1"), tasksWhenRemoved === "stop" ? "shutdown" : "running");
  await settle();
  expect(networks).toEqual(["true member", ...(tasksWhenRemoved === "stop" ? ["true "] : [])]);
});
