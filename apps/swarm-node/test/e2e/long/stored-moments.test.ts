// @module-tag hosts
import { expect, onTestFinished, test } from "vitest";
import { openStoredSwarm } from "../open-stored-swarm.ts";

test("a stored swarm knows which revisions ran on the data that its rollbacks set aside", async () => {
  const flags = ["--no-overlay", "--listen-addr=10.88.0.1:2377"];
  const swarm = await openStoredSwarm("state-17", ["m1"], () => flags, ["10.88.0.1"]);
  onTestFinished(() => swarm.close());
  const { stacks, volumes } = swarm.nodes[0]!.client;
  const replaced = async () =>
    (await stacks.history("shop")).flatMap(({ ReplacedRevision }) => ReplacedRevision ?? []);
  await expect.poll(replaced).toEqual([5, 6, 7]);
  const { Entries: entries } = await volumes.history("shop_uploads");
  expect(entries.map(({ Revision }) => Revision).sort()).toEqual([5, 6, 7]);
});
