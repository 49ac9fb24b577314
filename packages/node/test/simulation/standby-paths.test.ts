import { expect, test } from "vitest";
import { Database } from "./database.ts";

test("copies go from node to node, and through the leader while these are cut apart", async () => {
  const db = await Database.start(1, 2, "10s");
  const { run, home, standby } = db;
  const receiversOfNextCopy = async (): Promise<string[]> => {
    const receivers = new Set<string>();
    run.swarm.network.onFrame = ({ toNodeId, protocol, bytes }) => {
      // Frames of data begin with a 1. Signs of progress have one more byte.
      const isData = bytes[0] === 1 && bytes.length > 2;
      if (isData && /^volume-(?:copies|changes)/.test(protocol)) receivers.add(toNodeId);
    };
    await db.untilCopied();
    return [...receivers];
  };
  expect(await receiversOfNextCopy()).toEqual([standby.nodeId]);

  run.swarm.network.cut(home, standby);
  run.swarm.network.cut(standby, home);
  expect(await receiversOfNextCopy()).toEqual([run.host(1).nodeId, standby.nodeId]);

  run.swarm.network.heal();
  await run.advance(300_000);
  expect(await receiversOfNextCopy()).toEqual([standby.nodeId]);
});
