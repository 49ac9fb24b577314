// @module-tag hosts
import { expect, onTestFinished, test } from "vitest";
import { openStoredSwarm } from "./open-stored-swarm.ts";

test("a swarm that was stored while its nodes restarted continues with its settings", async () => {
  const swarm = await openStoredSwarm("state-6", ["m1", "w1"]);
  onTestFinished(() => swarm.close());
  const { client } = swarm.nodes[0]!;
  await swarm.runningAgain("web", 2);
  const ready = { Status: { State: "ready" } };
  await expect.poll(() => client.nodes.list()).toMatchObject([ready, ready]);
  expect(await client.swarm.inspect()).toMatchObject({
    Spec: { Dispatcher: { HeartbeatPeriod: 8e9, RestartPeriod: 300e9 } },
  });
});
