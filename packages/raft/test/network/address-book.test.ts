import { describe, expect, it } from "vitest";
import { createAddressBook, createPeerTransport, nodeId } from "../../src/index.ts";
import { ADDRESSES_MAX } from "../../src/limits.ts";
import { Cluster, hostOf } from "../cluster.ts";
import { text } from "../register.ts";

const at = (id: number, port = 7_000) => ({ host: hostOf(id), port });
const core = { bootstrap: { voters: [1, 2, 3].map(nodeId) } };

/** Starts a member that knows only the address of `seed`. */
async function add(cluster: Cluster, id: number, { seed = 1, port = 7_000 } = {}) {
  const addresses = createAddressBook(nodeId(id), { [seed]: at(seed) });
  const transport = createPeerTransport({
    transport: cluster.network.transport(hostOf(id)),
    listen: at(id, port),
    addresses,
    clock: cluster.clock,
  });
  return { ...(await cluster.add(id, { transport, ...(id <= 3 && { core }) })), addresses };
}

describe("an address book", () => {
  it("lets a group form from one address, grow, and continue without that member", async () => {
    await using cluster = new Cluster();
    for (const id of [1, 2, 3]) await add(cluster, id);
    const { node } = await cluster.electOtherThan(1);
    const late = await add(cluster, 4);
    await cluster.finish(node.addMember(nodeId(4), new Uint8Array(0)));
    await cluster.stop(1);
    await cluster.finish(node.transferLeadership(nodeId(4)));
    await cluster.finish(late.node.submit(text("a")));
    expect([2, 3].map(late.addresses.get)).toEqual([at(2), at(3)]);
  });

  it("learns the new address of a member that has moved", async () => {
    await using cluster = new Cluster();
    const members = [await add(cluster, 1), await add(cluster, 2), await add(cluster, 3)];
    await cluster.electOtherThan(3);
    await cluster.stop(3);
    const moved = await add(cluster, 3, { port: 7_001 });
    await cluster.finish(moved.node.submit(text("a")));
    await cluster.until(() => members[1]!.addresses.get(3)?.port === 7_001);
    expect(members[0]!.addresses.get(3)).toEqual(at(3, 7_001));
  });

  it("announces the new port when it is used for a second listener", async () => {
    await using cluster = new Cluster();
    const addresses = createAddressBook(nodeId(1));
    for (const port of [7_000, 7_001]) {
      const transport = cluster.network.transport(hostOf(1));
      const peers = createPeerTransport({ transport, listen: at(1, port), addresses });
      await peers.listen?.(() => undefined);
      expect(addresses.get(1)).toEqual(at(1, port));
      await peers.close?.();
    }
  });

  it("works beside members without a book", async () => {
    await using cluster = new Cluster();
    for (const id of [1, 2]) await cluster.add(id, { core });
    const { node, addresses } = await add(cluster, 3);
    addresses.set(2, at(2));
    expect((await cluster.finish(node.submit(text("a")))).result).toBe("a@3");
  });

  it.each([
    "not JSON",
    '{"from":2,"to":1,"addresses":[[2,{"host":5,"port":1}]]}',
    '{"from":2,"to":9,"addresses":[[2,{"host":"a","port":1}]]}',
  ])("ignores %s", async (frame) => {
    await using cluster = new Cluster();
    const { addresses } = await add(cluster, 1);
    const peer = cluster.network.transport(hostOf(2));
    const connection = await peer.dial(at(1), { protocol: "raft-addresses/1" });
    await connection.send(text(frame));
    await cluster.finish(connection.closed);
    expect(addresses.entries()).toEqual([[1, at(1)]]);
  });

  it("forgets the oldest address of another member when it is full", () => {
    const book = createAddressBook(nodeId(1));
    for (let id = 1; id <= ADDRESSES_MAX + 1; id += 1) book.set(id, at(id));
    expect([1, 2, 3].map(book.get)).toEqual([at(1), undefined, at(3)]);
  });
});
