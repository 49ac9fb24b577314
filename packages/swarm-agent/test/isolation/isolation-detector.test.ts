import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { setup } from "../support/agent.ts";
import { testFolder } from "../support/folder.ts";

const HEARTBEAT = { type: "status-acknowledged", sequence: 0, heartbeat: true } as const;
const ACCEPTED = { type: "accepted", sessionId: "session1", managers: [], index: 1 } as const;
const unreachable = () => Promise.reject(new Error("connection refused"));

test("an agent is alone ten seconds after the last heartbeat, until the next one", async () => {
  const { agent, clock, events, session } = await setup();
  const first = await session(0);
  first.send(ACCEPTED);
  first.send({ type: "assignments", mode: "complete", tasks: [] });
  for (let beat = 0; beat < 20; beat++) {
    await clock.advance(5_000);
    first.send(HEARTBEAT);
  }
  const sinceMs = clock.now();
  await clock.advance(9_999);
  expect(agent.aloneSinceMs()).toBeUndefined();
  await clock.advance(2_001);
  expect(agent.aloneSinceMs()).toBe(sinceMs);
  first.send(HEARTBEAT);
  await clock.advance(0);
  expect(agent.aloneSinceMs()).toBeUndefined();
  expect(events.filter(({ type }) => type.startsWith("managers:"))).toEqual([
    { type: "managers:lost", sinceMs },
    { type: "managers:returned", sinceMs },
  ]);
});

test("an agent whose heartbeats wait behind changes is not alone", async () => {
  const { agent, clock, session } = await setup();
  const first = await session(0);
  first.send(ACCEPTED);
  first.send({ type: "assignments", mode: "complete", tasks: [] });
  for (let change = 0; change < 5; change++) {
    await clock.advance(5_000);
    first.send({ type: "assignments", mode: "incremental", tasks: [], removedTaskIds: [] });
  }
  expect(agent.aloneSinceMs()).toBeUndefined();
});

test("the next agent knows since when the node is alone", async () => {
  const first = await setup({ dial: unreachable });
  const sinceMs = first.clock.now();
  await first.clock.advance(60_000);
  const { clock, directory } = first;
  await expect.poll(() => readdir(directory)).toContain("contact.json");
  await first.agent.stop({ tasks: "leave-running" });
  const { agent } = await setup({ dial: unreachable, directory, clock });
  await clock.advance(12_000);
  expect(agent.aloneSinceMs()).toBe(sinceMs);
});

test("a damaged record of the last contact is ignored", async () => {
  const directory = await testFolder();
  await writeFile(join(directory, "contact.json"), '{"bootId":');
  const { agent, clock } = await setup({ dial: unreachable, directory });
  const sinceMs = clock.now();
  await clock.advance(12_000);
  expect(agent.aloneSinceMs()).toBe(sinceMs);
});
