import * as fc from "fast-check";
import { TASK_STATES, type TaskState } from "@waggle/swarm-state";
import { taskStateRank } from "@waggle/swarm-state/internal";
import { describe, expect, test } from "vitest";
import { createLeaderService, type SessionObserver } from "../../src/index.ts";
import { create, openStore } from "../support/open-store.ts";
import { description, idOf, managerNode, node, task, taskStatus } from "../support/samples.ts";

const silent: SessionObserver = {
  sessionOpened: () => undefined,
  sessionClosed: () => undefined,
  sessionsAnnounced: () => undefined,
  sessionsLate: () => undefined,
};

async function openService(nowMs = 9_000) {
  const store = openStore();
  await create(store, node("n1"), task("a", "n1"));
  const leaderService = createLeaderService({ store, sessions: silent, now: () => nowMs });
  const say = (state: TaskState, message = "") =>
    leaderService.reportStatuses({
      statuses: [{ nodeId: idOf("n1"), taskId: idOf("a"), status: taskStatus(state, { message }) }],
    });
  return { store, leaderService, say, status: () => store.view().get("task", idOf("a"))!.status };
}

describe("a status", () => {
  test("never goes back, for any reports in any order", async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.constantFrom(...TASK_STATES.filter((state) => state !== "complete")), {
          maxLength: 8,
        }),
        async (states) => {
          const { say, status } = await openService();
          await Promise.all(states.map((state) => say(state)));
          const ranks = ["assigned" as const, ...states].map(taskStateRank);
          expect(taskStateRank(status().state)).toBe(Math.max(...ranks));
        },
      ),
      { numRuns: 30 },
    );
  });

  test.each(TASK_STATES)("stays complete after a report of %s", async (state) => {
    const { say, status } = await openService();
    await say("complete");
    await say(state);
    expect(status().state).toBe("complete");
  });

  test("gets the leader's timestamp, and is not written if nothing changed", async () => {
    const { store, say, status } = await openService();
    await say("running");
    expect(status()).toMatchObject({ state: "running", timestampMs: 1, appliedAtMs: 9_000 });
    const { index } = store.view();
    await say("running");
    expect(store.view().index).toBe(index);
    await say("running", "more to tell");
    expect(status().message).toBe("more to tell");
  });
});

test("a status is stored without the task's stored variables, secrets and login", async () => {
  const { store, leaderService } = await openService();
  const { spec, ...plain } = task("b", "n1");
  const file = { name: "key", uid: "0", gid: "0", mode: 0o444 };
  const container = {
    ...spec.container,
    secrets: [{ id: idOf("s"), name: "key", file }],
    registryAuth: btoa(JSON.stringify({ username: "deployer", password: "from-login" })),
  };
  const service = { name: "shop_web", labels: { "com.docker.stack.namespace": "shop" } };
  const items = [{ name: "DSN", value: "from-variable", updatedAtMs: 0 }];
  await store.update((tx) => {
    tx.create({ kind: "variables", id: idOf("v"), name: "shop", items });
    const content = { name: "key", labels: {}, data: btoa("from-secret\n") };
    tx.create({ kind: "secret", id: idOf("s"), spec: content });
  });
  await create(store, { ...plain, service, spec: { ...spec, container } });
  const localRestarts = { count: 1, endedAtMs: 0, error: "deployer: from-login" };
  const texts = { message: "a from-variable", error: "from-secret", localRestarts };
  await leaderService.reportStatuses({
    statuses: [{ nodeId: idOf("n1"), taskId: idOf("b"), status: taskStatus("failed", texts) }],
  });
  expect(store.view().get("task", idOf("b"))!.status).toMatchObject({
    message: "a [value of DSN]",
    error: "[value of key]",
    localRestarts: { error: "deployer: [value of the registry login]" },
  });
});

test("statuses of large tasks are written although they do not fit one log entry together", async () => {
  const store = openStore();
  const ids = Array.from({ length: 40 }, (_, at) => `t${at}x`);
  const large = (id: string) => {
    const small = task(id, "n1");
    const env = [`FILL=${"x".repeat(100_000)}`];
    return { ...small, spec: { ...small.spec, container: { ...small.spec.container, env } } };
  };
  await create(store, node("n1"));
  for (const id of ids) await create(store, large(id));
  const leaderService = createLeaderService({ store, sessions: silent, now: () => 9_000 });
  await leaderService.reportStatuses({
    statuses: ids.map((id) => ({
      nodeId: idOf("n1"),
      taskId: idOf(id),
      status: taskStatus("running"),
    })),
  });
  expect([...store.view().list("task")].map(({ status }) => status.state)).toEqual(
    ids.map(() => "running"),
  );
});

test("a status that is too large does not block the others", async () => {
  const { store, leaderService } = await openService();
  const labels = Object.fromEntries(
    Array.from({ length: 13 }, (_, at) => [`l${at}`, "x".repeat(100_000)]),
  );
  await create(store, { ...task("b", "n1"), service: { name: "web", labels } });
  await leaderService.reportStatuses({
    statuses: ["b", "a"].map((id) => ({
      nodeId: idOf("n1"),
      taskId: idOf(id),
      status: taskStatus("running", { error: "x".repeat(120_000), message: "y".repeat(120_000) }),
    })),
  });
  const state = (id: string) => store.view().get("task", idOf(id))!.status.state;
  expect([state("a"), state("b")]).toEqual(["running", "assigned"]);
});

test("a session of a ready, unchanged node writes nothing", async () => {
  const { store, leaderService } = await openService();
  const { index } = store.view();
  const session = { managerId: idOf("m1"), nodeId: idOf("n1"), sessionId: "s" };
  const same = { ...session, description: description("n1"), address: "10.0.0.1:4000" };
  await leaderService.sessionOpened(same);
  await leaderService.announceSessions({
    managerId: idOf("m1"),
    sessions: [session],
    stateVersion: 20,
  });
  expect(store.view().index).toBe(index);
  await leaderService.sessionOpened({ ...same, address: "10.0.0.2:4000" });
  expect(store.view().get("node", idOf("n1"))!.status.address).toBe("10.0.0.2:4000");
});

test("a session of an unknown node is refused", async () => {
  const { leaderService } = await openService();
  const stranger = {
    managerId: idOf("m1"),
    nodeId: idOf("x"),
    sessionId: "s",
    description: description(),
    address: "",
  };
  await expect(leaderService.sessionOpened(stranger)).rejects.toMatchObject({ code: "not-found" });
});

test("the leader service of a follower refuses calls", async () => {
  const { store, say } = await openService();
  store.stopLeading();
  await expect(say("running")).rejects.toMatchObject({ name: "ControlError", code: "no-leader" });
});

test("the session of a manager that has moved updates its address for the other managers", async () => {
  const store = openStore();
  await create(store, managerNode("m1", 7));
  const service = createLeaderService({ store, sessions: silent, now: () => 1 });
  const session = {
    managerId: idOf("m1"),
    nodeId: idOf("m1"),
    sessionId: "s",
    address: "10.0.0.9:5",
  };
  const moved = { ...description("m1"), address: "10.0.0.9:2377" };
  await service.sessionOpened({ ...session, description: moved });
  expect(store.view().get("node", idOf("m1"))?.manager).toEqual({
    raftId: 7,
    address: "10.0.0.9:2377",
  });
});
