import { describe, expect, it } from "vitest";
import { nodeId } from "../../../src/index.ts";
import { Cluster } from "../../cluster.ts";
import { text } from "../../register.ts";

const IDS = [1, 2, 3];
const LOST = { code: "log-lost" };

/**
 * A write is confirmed by the leader and one follower. That follower then starts with an older copy
 * of its store.
 */
async function loseConfirmedWrite(cluster: Cluster, copied: "at the start" | "before the write") {
  const first = IDS.map((id) => cluster.copyStore(id));
  const leader = await cluster.elect();
  const [lost, behind] = IDS.filter((id) => id !== leader.node.id) as [number, number];
  await cluster.finish(leader.node.propose(text("earlier")));
  await cluster.stop(behind);
  const putBack = copied === "at the start" ? first[lost - 1]! : cluster.copyStore(lost);
  await cluster.finish(leader.node.propose(text("confirmed")));
  await cluster.stop(lost);
  putBack();
  const damaged = await cluster.add(lost);
  await cluster.until(() => damaged.node.status().state === "failed");
  return { leader, damaged, lost, behind };
}

describe.each(["at the start", "before the write"] as const)(
  "a member with a store from %s",
  (copied) => {
    it("stops at the leader's first heartbeat, and never votes again", async () => {
      await using cluster = await Cluster.start(IDS, { core: { checkQuorum: false } });
      const { leader, damaged, lost, behind } = await loseConfirmedWrite(cluster, copied);
      expect(damaged.events.at(-1)).toMatchObject({ type: "failed", error: LOST });
      await cluster.stop(lost);
      await cluster.crash(leader.node.id);
      await cluster.add(behind);
      await expect(cluster.add(lost)).rejects.toMatchObject(LOST);
      await cluster.pass(5_000, () => expect(cluster.leader).toBeUndefined());

      await cluster.add(leader.node.id);
      await cluster.elect();
      await cluster.until(() => cluster.get(behind).register.lines.includes("confirmed"));
    });

    it("is replaced by a member with a new id", async () => {
      await using cluster = await Cluster.start(IDS, { core: { checkQuorum: false } });
      const { leader, lost, behind } = await loseConfirmedWrite(cluster, copied);
      await cluster.stop(lost);
      await cluster.add(behind);
      await cluster.pass(2_000);
      const joined = await cluster.add(4);
      const by = { id: nodeId(4), context: new Uint8Array(0) };
      const { voters } = await cluster.finish(leader.node.replaceMember(nodeId(lost), by));
      expect(voters).not.toContain(lost);
      await cluster.until(() => joined.register.lines.length === 2);
      expect(joined.register.lines).toEqual(["earlier", "confirmed"]);
    });
  },
);
