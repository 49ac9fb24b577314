// @module-tag hosts
import { expect, onTestFinished, test } from "vitest";
import { openStoredSwarm } from "../open-stored-swarm.ts";

test("a stored swarm keeps the pins and owners of a volume, a path and the volume of an image", async () => {
  const swarm = await openStoredSwarm("state-10", ["m1"]);
  onTestFinished(() => swarm.close());
  const { volumes } = swarm.nodes[0]!.client;
  const pinned = { Node: { Hostname: "m1" }, Stack: "shop" };
  await expect
    .poll(async () => (await volumes.list()).sort((a, b) => (a.Name < b.Name ? -1 : 1)))
    .toMatchObject([
      { ...pinned, Name: "shop_cache.1.data-bd4741", Target: "/data", Services: ["shop_cache"] },
      { ...pinned, Name: "shop_db.1:/srv/dumps", Target: "/dumps", Services: ["shop_db"] },
      { ...pinned, Name: "shop_rows", Services: ["shop_db"] },
    ]);
});
