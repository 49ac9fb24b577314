import { describe, expect, it } from "vitest";
import { nodeId, type RaftNode } from "../../../src/index.ts";
import { withSessions } from "../../../src/sessions/index.ts";
import { Cluster, type MemberOptions } from "../../cluster.ts";
import { Register } from "../../register.ts";

const core = { bootstrap: { voters: [1, 2, 3].map(nodeId) } };

function release(supported: number, required = 1): MemberOptions {
  const formats = () => ({ supported, required });
  return { stateMachine: withSessions(Object.assign(new Register(), { formats })) };
}

async function found(...formats: readonly (readonly [number, number?])[]): Promise<Cluster> {
  const cluster = new Cluster();
  for (const [at, pair] of formats.entries()) {
    await cluster.add(at + 1, { core, ...release(...pair) });
  }
  await cluster.elect();
  return cluster;
}

function untilAllShow(cluster: Cluster, expected: string): Promise<void> {
  const shown = (node: RaftNode) =>
    node.status().memberFormats.map(({ supported }) => supported ?? "?");
  return cluster.until(() =>
    [...cluster.members.values()].every(({ node }) => shown(node).join() === expected),
  );
}

describe("the formats of members", () => {
  it("follow an upgrade and a rollback", async () => {
    await using cluster = await found([2], [2], [1]);
    await untilAllShow(cluster, "2,2,1");
    await cluster.stop(3);
    await cluster.add(3, release(2));
    await untilAllShow(cluster, "2,2,2");
    await cluster.stop(3);
    await cluster.add(3);
    await untilAllShow(cluster, "2,2,1");
  });

  it.each([1, 2])("keep a dead member's %i through a rolling restart", async (format) => {
    await using cluster = await found([2], [2], [format]);
    await cluster.stop(3);
    for (const id of [1, 2]) {
      await cluster.stop(id);
      await cluster.add(id, release(2));
      await cluster.elect();
      await untilAllShow(cluster, `2,2,${format}`);
    }
  });

  it("are not presumed after all members have restarted", async () => {
    await using cluster = await found([1], [1], [1]);
    for (const id of [1, 2, 3]) await cluster.stop(id);
    for (const id of [1, 2]) await cluster.add(id, release(2));
    await cluster.elect();
    await untilAllShow(cluster, "2,2,?");
  });

  it("are presumed for a founder until it connects", async () => {
    await using cluster = await found([2], [2]);
    await untilAllShow(cluster, "2,2,2");
    await cluster.add(3, { core });
    await untilAllShow(cluster, "2,2,1");
  });

  it("keep a node from voting until it supports the state", async () => {
    await using cluster = await found([2, 2], [2, 2]);
    const { node } = cluster.get(1);
    const id = nodeId(4);
    await cluster.add(id, release(1));
    for (const change of [
      () => node.addMember(id),
      () => node.promoteMember(id),
      () => node.replaceMember(nodeId(3), { id }),
    ]) {
      await expect(cluster.finish(change())).rejects.toMatchObject({ code: "unsupported-change" });
    }
    await cluster.stop(id);
    await expect(cluster.finish(node.addMember(id))).rejects.toThrow("supports format 1");
    await cluster.add(id, release(2));
    expect((await cluster.finish(node.addMember(id))).voters).toContain(id);
  });

  it("must be positive integers", async () => {
    await expect(new Cluster().add(1, release(0))).rejects.toMatchObject({ code: "state-machine" });
  });
});
