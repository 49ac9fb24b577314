// @module-tag hosts
import { expect, onTestFinished, test } from "vitest";
import { openStoredSwarm } from "./open-stored-swarm.ts";

const UNLOCK_KEY = "SWMKEY-1-m5KFjkEklvwWcnjM7p13RwotmR7c55vMgdSenoJ7aBE";

test("a stored swarm with certificates and autolock continues when it is unlocked", async () => {
  const swarm = await openStoredSwarm("state-4", ["m1", "w1"]);
  onTestFinished(() => swarm.close());
  const { client } = swarm.nodes[0]!;
  await expect(client.nodes.list()).rejects.toThrow("needs to be unlocked");
  await client.swarm.unlock(UNLOCK_KEY);

  const ready = { Status: { State: "ready" } };
  await expect.poll(() => client.nodes.list()).toMatchObject([ready, ready]);
  await swarm.runningAgain("web", 2);
});
