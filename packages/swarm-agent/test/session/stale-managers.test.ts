import { expect, test } from "vitest";
import { setup, untilState } from "../support/agent.ts";
import { settle } from "../support/clock.ts";
import { peer } from "../support/peers.ts";
import { id, testTask } from "../support/tasks.ts";

const HEARTBEAT = { type: "status-acknowledged", sequence: 0, heartbeat: true } as const;

test("an agent that gets heartbeats dials no other manager", async () => {
  const { clock, fake, session } = await setup();
  const first = await session(0);
  first.accept();
  for (let beat = 0; beat < 20; beat++) {
    await clock.advance(5_000);
    first.send(HEARTBEAT);
  }
  expect(fake.dialled).toEqual([id("m0")]);
});

test("an agent leaves a silent manager when another one has accepted it, and keeps its tasks", async () => {
  const { agent, clock, fake, controllers, session } = await setup();
  const [a, b] = [testTask({ id: id("a") }), testTask({ id: id("b") })];
  const first = await session(0);
  first.accept([a]);
  await untilState(agent, a.id, "running");
  const controller = controllers.get(a.id);
  await clock.advance(15_000);
  const second = await session(1);
  expect(first.isOpen()).toBe(true);
  second.accept([a, b]);
  await untilState(agent, b.id, "running");
  expect(first.isOpen()).toBe(false);
  expect(controllers.get(a.id)).toBe(controller);
  expect(JSON.stringify(second.received)).toContain(a.id);
  expect(fake.dialled).toEqual([id("m0"), id("m1")]);
  second.cut();
  await clock.advance(100);
  expect(fake.dialled.at(-1)).toBe(id("m0"));
});

test("without a quorum, an agent keeps its session and asks one other manager every 15 s", async () => {
  const { clock, fake, events, session } = await setup({
    initialManagers: () => ["m0", "m1", "m2"].map((name) => peer(name)),
  });
  const first = await session(0);
  first.accept();
  fake.broken.set(id("m1"), "refuse").set(id("m2"), "hang");
  await clock.advance(60_000);
  expect(fake.dialled).toEqual(["m0", "m1", "m2", "m1", "m2"].map(id));
  expect(first.isOpen()).toBe(true);
  expect(events.map(({ type }) => type)).toEqual(["session:opened", "managers:lost"]);
});

test("an agent leaves a silent manager when another one says that its node was removed", async () => {
  const { clock, session } = await setup();
  const first = await session(0);
  first.accept();
  await clock.advance(15_000);
  (await session(1)).send({ type: "refused", fatal: true, reason: "node not found" });
  await settle();
  expect(first.isOpen()).toBe(false);
});

test("an older state is not applied, unless no other manager has a newer one", async () => {
  const { agent, clock, fake, session } = await setup();
  const task = testTask({ version: 50 });
  const offerOlder = async (index: number) => {
    const older = await session(index);
    older.send({ type: "accepted", sessionId: "s", managers: [], index: 49 });
    older.send({ type: "assignments", mode: "complete", tasks: [] });
    await settle();
    return older;
  };
  (await session(0)).accept([task]);
  await untilState(agent, task.id, "running");
  fake.broken.set(id("m0"), "refuse");
  fake.sessions[0]!.cut();
  expect((await offerOlder(1)).isOpen()).toBe(false);
  expect(agent.taskStatuses()).toHaveLength(1);
  await clock.advance(1_000);
  expect((await offerOlder(2)).isOpen()).toBe(true);
  expect(fake.dialled).toEqual(["m0", "m1", "m0", "m1"].map(id));
  expect(agent.taskStatuses()).toEqual([]);
});

test("an agent keeps a manager that seems dead until a heartbeat is missing", async () => {
  const { clock, fake, session } = await setup({ seemsDead: (nodeId) => nodeId === id("m0") });
  const first = await session(0);
  first.accept();
  for (let beat = 0; beat < 10; beat++) {
    await clock.advance(5_000);
    first.send(HEARTBEAT);
  }
  expect(fake.dialled).toEqual([id("m0")]);
  await clock.advance(6_000);
  expect(fake.dialled).toEqual([id("m0"), id("m1")]);
});

test.each([
  [true, 3],
  [undefined, 0],
])(
  "an agent sends heartbeats only if its manager wants them: %s",
  async (wantsHeartbeats, count) => {
    const { clock, session } = await setup({ swarmSize: () => 64 });
    const first = await session(0);
    first.send({ type: "accepted", sessionId: "s", managers: [], wantsHeartbeats });
    // One answer, and two more because the manager is silent.
    first.send(HEARTBEAT);
    await clock.advance(13_000);
    expect(first.received.filter(({ type }) => type === "status")).toHaveLength(count);
  },
);
