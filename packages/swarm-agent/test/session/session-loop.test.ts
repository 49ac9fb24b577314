import { expect, test } from "vitest";
import { setup, untilState } from "../support/agent.ts";
import { settle } from "../support/clock.ts";
import { description } from "../support/managers.ts";
import { peer } from "../support/peers.ts";
import { id, testTask } from "../support/tasks.ts";

test("changes in the middle of a complete set end the session, and the partial set is dropped", async () => {
  const { agent, session } = await setup();
  const first = await session(0);
  const [a, b] = [testTask({ id: id("a") }), testTask({ id: id("b") })];
  first.accept([a]);
  await untilState(agent, a.id, "running");
  first.send({ type: "assignments", mode: "complete", tasks: [b], more: true });
  first.send({ type: "assignments", mode: "incremental", tasks: [b], removedTaskIds: [a.id] });
  (await session(1)).accept([a]);
  await settle();
  expect(first.isOpen()).toBe(false);
  expect(agent.taskStatuses().map(({ taskId }) => taskId)).toEqual([a.id]);
});

test("when its manager dies, the agent connects to another one without a delay", async () => {
  const { clock, fake, events, session } = await setup();
  (await session(0)).accept();
  await settle();
  fake.sessions[0]!.cut();
  (await session(1)).accept();
  await settle();
  expect(fake.dialled).toEqual([id("m0"), id("m1")]);
  expect(clock.now()).toBe(1_000_000);
  expect(events.map(({ type }) => type)).toEqual([
    "session:opened",
    "session:lost",
    "session:opened",
  ]);
});

test("the first retry is immediate, and later ones have growing delays", async () => {
  const { clock, fake } = await setup();
  fake.broken.set(id("m0"), "refuse").set(id("m1"), "refuse");
  fake.sessions[0]?.close();
  await settle();
  expect(fake.dialled.length).toBeGreaterThanOrEqual(2);
  fake.dialled.length = 0;
  await clock.advance(50 + 100 + 200 + 400);
  expect(fake.dialled).toHaveLength(4);
});

test("after a long outage, a lost manager delays the attempt with the next one by at most a second", async () => {
  const { clock, fake } = await setup();
  fake.broken.set(id("m0"), "refuse").set(id("m1"), "refuse");
  fake.sessions[0]?.close();
  await settle();
  await clock.advance(60_000);
  for (let round = 0; round < 5; round++) {
    fake.dialled.length = 0;
    // The random part of the pauses is 0 here, which halves them.
    await clock.advance((8_000 + 1_000) / 2);
    expect(fake.dialled.toSorted()).toEqual([id("m0"), id("m1")]);
  }
});

test("the agent leaves a manager that hangs for five seconds", async () => {
  const { clock, fake, session } = await setup();
  const first = await session(0);
  await clock.advance(5_000);
  expect(first.isOpen()).toBe(false);
  fake.broken.set(id("m0"), "hang");
  await session(1);
  fake.sessions[1]!.cut();
  await clock.advance(20_000);
  expect(fake.dialled.slice(0, 3)).toEqual([id("m0"), id("m1"), id("m0")]);
  expect(fake.dialled.length).toBeGreaterThan(3);
});

test("a refusal leads to the next manager, a fatal one to the longest pause", async () => {
  const { clock, fake, events, session } = await setup();
  (await session(0)).send({ type: "refused", fatal: false, reason: "no leader" });
  (await session(1)).send({ type: "refused", fatal: true, reason: "node removed" });
  await settle();
  await clock.advance(7_999);
  expect(fake.dialled).toEqual([id("m0"), id("m1")]);
  await clock.advance(1);
  expect(fake.dialled).toHaveLength(3);
  expect(events).toEqual([
    { type: "session:refused", manager: peer("m0"), fatal: false, reason: "no leader" },
    { type: "session:refused", manager: peer("m1"), fatal: true, reason: "node removed" },
  ]);
});

test.each([
  [
    "incremental",
    { type: "assignments", mode: "incremental", tasks: [], removedTaskIds: [id("a")] },
  ],
  ["complete", { type: "assignments", mode: "complete", tasks: [] }],
] as const)("an %s set in the wrong order ends the session, not the tasks", async (mode, set) => {
  const { agent, clock, controllers, session } = await setup();
  const first = await session(0);
  first.accept([testTask({ id: id("a") })]);
  await untilState(agent, id("a"), "running");
  first.cut();
  const second = await session(1);
  if (mode === "incremental") second.send({ type: "accepted", sessionId: "s2", managers: [] });
  second.send(set);
  await clock.advance(100);
  await session(2);
  expect(second.isOpen()).toBe(false);
  expect(controllers.get(id("a"))!.calls).toEqual(["prepare", "start", "wait"]);
});

test("an invalid message from a manager ends only the session", async () => {
  const { agent, session } = await setup();
  const first = await session(0);
  first.accept([testTask()]);
  await untilState(agent, id("task1"), "running");
  first.sendRaw(Uint8Array.of(0xff, 0x00, 0xff));
  (await session(1)).accept([testTask()]);
  await settle();
  expect(agent.taskStatuses()[0]!.status.state).toBe("running");
});

test("the description is sent when it has changed", async () => {
  let labels: Record<string, string> = {};
  const describe = (): typeof description => ({
    ...description,
    engine: { ...description.engine, labels },
  });
  const { clock, session } = await setup({ describe });
  const first = await session(0);
  first.accept();
  await clock.advance(20_000);
  expect(first.received).toHaveLength(1);
  labels = { zone: "a" };
  await clock.advance(20_000);
  expect(first.received.at(-1)).toEqual({ type: "description", description: describe() });
});

test("the agent leaves a manager that is known to be dead before the connection fails", async () => {
  const { agent, fake, session } = await setup();
  (await session(0)).accept();
  await settle();
  agent.leaveManager(id("m1"));
  await settle();
  expect(fake.sessions[0]!.isOpen()).toBe(true);
  agent.leaveManager(id("m0"));
  await session(1);
  expect(fake.dialled).toEqual([id("m0"), id("m1")]);
});

test("a manager that accepts and disconnects does not cause a busy loop", async () => {
  const { clock, fake, session } = await setup();
  for (let attempt = 0; attempt < 2; attempt += 1) {
    const next = await session(attempt);
    next.accept();
    await settle();
    next.cut();
  }
  await settle();
  expect(fake.sessions).toHaveLength(2);
  await clock.advance(50);
  expect(fake.sessions).toHaveLength(3);
});

test("callbacks that throw do not end the search for a manager", async () => {
  let broken = true;
  const { clock, session } = await setup({
    describe: () => {
      if (broken) throw new Error("no description");
      return description;
    },
  });
  await settle();
  broken = false;
  await clock.advance(500);
  expect((await session(0)).received).toHaveLength(1);
});

test("a known return of a manager ends the pause before the next attempt", async () => {
  const { agent, fake, session } = await setup();
  (await session(0)).send({ type: "refused", fatal: true, reason: "node removed" });
  await settle();
  expect(fake.dialled).toHaveLength(1);
  agent.retrySession();
  await settle();
  expect(fake.dialled).toHaveLength(2);
});

/** An agent among `size` nodes loses its session, and all its dials then fail in the given way. */
async function startOutage(size: number, how: "refuse" | "hang" | { retryAfterMs: number }) {
  const { clock, fake, session } = await setup({ swarmSize: () => size, random: () => 0.5 });
  const first = await session(0);
  first.accept();
  await clock.advance(2_000);
  fake.broken.set(id("m0"), how).set(id("m1"), how);
  first.cut();
  const dialsIn = async (ms: number): Promise<number> => {
    const before = fake.dialled.length;
    await clock.advance(ms);
    return fake.dialled.length - before;
  };
  return { fake, dialsIn };
}

test.each([256, 2_048, 16_384])(
  "among %i nodes, an agent is back within 8 s after a long outage",
  async (size) => {
    const { fake, dialsIn } = await startOutage(size, "refuse");
    await dialsIn(100_000);
    fake.broken.clear();
    await dialsIn(8_000);
    expect(fake.sessions.length).toBeGreaterThan(1);
  },
);

test("2,048 agents together dial less than 1,000 times a second", async () => {
  const { dialsIn } = await startOutage(2_048, "refuse");
  expect(((await dialsIn(10_000)) * 2_048) / 10).toBeLessThan(1_000);
});

test("agents whose dials time out back off until the managers keep up", async () => {
  const { dialsIn } = await startOutage(2_048, "hang");
  await dialsIn(90_000);
  expect(((await dialsIn(460_000)) * 2_048) / 460).toBeLessThan(50);
});

test.each([
  { retryAfterMs: 5_000, dials: 4 },
  { retryAfterMs: 3_600_000, dials: 3 },
])("a busy manager that asks for $retryAfterMs ms gets up to 8 s", async ({ dials, ...how }) => {
  const { dialsIn } = await startOutage(64, how);
  expect(await dialsIn(19_000)).toBe(dials);
});
