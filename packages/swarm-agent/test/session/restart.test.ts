import { RESTART_RECORDED } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { setup } from "../support/agent.ts";
import { settle } from "../support/clock.ts";

const RESTART = { tasks: "leave-running", announcesRestart: true } as const;
const announcement: unknown = expect.objectContaining({
  description: expect.objectContaining({ isRestarting: true }) as unknown,
});

test("an agent announces its restart, and stops when that is recorded", async () => {
  const { agent, events, session } = await setup();
  const first = await session(0);
  first.accept();
  await settle();
  const stopped = agent.stop(RESTART);
  await settle();
  expect(first.received).toContainEqual(announcement);
  first.send({ type: "refused", fatal: false, reason: RESTART_RECORDED });
  await stopped;
  expect(events.map(({ type }) => type)).toEqual(["session:opened", "restart:recorded"]);
});

test("it tells the next manager if it loses its session, and stops after 3 s without a confirmation", async () => {
  const { agent, clock, events, session } = await setup();
  const first = await session(0);
  first.accept();
  await settle();
  const stopped = agent.stop(RESTART);
  first.cut();
  await clock.advance(1_000);
  const second = await session(1);
  second.accept();
  await clock.advance(2_000);
  await stopped;
  expect(second.received).toEqual([announcement]);
  expect(events.map(({ type }) => type)).not.toContain("restart:recorded");
});
