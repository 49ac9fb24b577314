// @module-tag hosts
import { expect, onTestFinished, test } from "vitest";
import { openStoredSwarm } from "./open-stored-swarm.ts";
import { swarmNode } from "./swarm-node-command.ts";

test("a stored swarm keeps its templates, and the spec before a repeated update", async () => {
  const swarm = await openStoredSwarm("state-7", ["m1"]);
  onTestFinished(() => swarm.close());
  const node = swarm.nodes[0]!;
  await swarm.runningAgain("web", 2);
  // One line of the stored task, and one of the new task.
  await expect.poll(() => swarmNode(node, "service", "logs", "web")).toMatch(/primary.*primary/s);
  expect(await node.client.services.inspect("web")).toMatchObject({
    PreviousSpec: { Labels: { tier: "front" } },
  });
});
