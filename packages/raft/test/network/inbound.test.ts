import { crc32 } from "node:zlib";
import type { Message } from "@waggle/raft-core";
import { encodeMessage } from "@waggle/raft-core/codec";
import { logIndex, nodeId, term } from "@waggle/raft-core";
import { createMemoryNetwork } from "@waggle/transport/memory";
import { describe, expect, it } from "vitest";
import { createPeerTransport, RAFT_PROTOCOL, SNAPSHOT_PROTOCOL } from "../../src/index.ts";
import { decodeNonMemberNotice, encodeHello, encodeMessages } from "../../src/network/frames.ts";
import { decodeReport } from "../../src/network/report.ts";
import { encodeSnapshotDigest, encodeSnapshotOffer } from "../../src/network/snapshot-frames.ts";
import { FOLLOWER_WRITES_MAX, INBOUND_CONNECTIONS_MAX } from "../../src/limits.ts";
import { Cluster, hostOf } from "../cluster.ts";
import { confStateOf } from "../conf-state.ts";
import { createGatedStore, type Gates } from "../gated-store.ts";
import { text } from "../register.ts";
import { reportFrame } from "./report-frame.ts";

const me = nodeId(9);
const victim = nodeId(1);
const hello = encodeHello({ from: me, to: victim });
const report = reportFrame({ from: me, to: victim });
const envelope = { from: me, to: victim, term: term(1) };
const snapshot: Message & { readonly type: "snapshot" } = {
  ...envelope,
  term: term(90),
  type: "snapshot",
  snapshot: {
    metadata: { index: logIndex(50), term: term(1), confState: confStateOf([me]) },
    data: new Uint8Array(0),
  },
};
const heartbeat: Message = {
  ...envelope,
  type: "heartbeat",
  commit: logIndex(0),
  context: new Uint8Array(3),
};

function offer(message: typeof snapshot, byteLength: number): Uint8Array {
  return encodeSnapshotOffer({ byteLength, message });
}

function batch(...messages: readonly Message[]): Uint8Array {
  return encodeMessages(messages.map((message) => encodeMessage(message)));
}

const attacks: readonly (readonly [string, string, readonly Uint8Array[]])[] = [
  ["an unknown protocol", "other/1", [hello]],
  ["no hello", RAFT_PROTOCOL, [new Uint8Array(100)]],
  ["a hello for another node", RAFT_PROTOCOL, [encodeHello({ from: me, to: nodeId(2) })]],
  ["messages without a report", RAFT_PROTOCOL, [hello, batch(heartbeat)]],
  ["bytes that are no messages", RAFT_PROTOCOL, [hello, report, new Uint8Array(50).fill(255)]],
  [
    "a message in another's name",
    RAFT_PROTOCOL,
    [hello, report, batch({ ...heartbeat, from: nodeId(2) })],
  ],
  [
    "a message for another node",
    RAFT_PROTOCOL,
    [hello, report, batch({ ...heartbeat, to: nodeId(2) })],
  ],
  ["a snapshot among the messages", RAFT_PROTOCOL, [hello, report, batch(snapshot)]],
  [
    "a response that no core sends",
    RAFT_PROTOCOL,
    [hello, report, batch({ ...envelope, type: "heartbeat-response", context: new Uint8Array(3) })],
  ],
  ["a snapshot without an offer", SNAPSHOT_PROTOCOL, [hello, new Uint8Array(3)]],
  [
    "a snapshot in another's name",
    SNAPSHOT_PROTOCOL,
    [hello, offer({ ...snapshot, from: nodeId(2) }, 10)],
  ],
  [
    "a snapshot longer than announced",
    SNAPSHOT_PROTOCOL,
    [hello, offer(snapshot, 10), new Uint8Array(11)],
  ],
  [
    "a snapshot of empty chunks",
    SNAPSHOT_PROTOCOL,
    [hello, offer(snapshot, 10), new Uint8Array(0)],
  ],
  [
    "a snapshot that goes on behind its end",
    SNAPSHOT_PROTOCOL,
    [hello, offer(snapshot, 10), new Uint8Array(10), new Uint8Array(10)],
  ],
  [
    "a snapshot that no core sends",
    SNAPSHOT_PROTOCOL,
    [hello, offer({ ...snapshot, to: nodeId(2) }, 0), encodeSnapshotDigest(0)],
  ],
];

describe("an inbound connection", () => {
  for (const [name, protocol, frames] of attacks) {
    it(`closes after ${name}, and the node continues`, async () => {
      await using cluster = await Cluster.start([1], { limits: { snapshotBytesMax: 1_000 } });
      const { node, register } = await cluster.elect();
      const attacker = cluster.network.transport(hostOf(me));
      const connection = await attacker.dial({ host: hostOf(1), port: 7_000 }, { protocol });
      let closed = false;
      void connection.closed.then(() => (closed = true));
      for (const frame of frames) await connection.send(frame).catch(() => undefined);
      // No time needs to pass for it.
      await cluster.breathe();
      expect(closed).toBe(true);
      await cluster.finish(node.propose(text("still here")));
      expect(register.lines).toEqual(["still here"]);
      await attacker.close();
    });
  }

  it("does not use up the limit of other members, with or without a hello", async () => {
    await using cluster = await Cluster.start([1, 2]);
    const { node } = await cluster.elect();
    const other = node.id === 1 ? 2 : 1;
    await cluster.crash(other);
    const flooder = cluster.network.transport(hostOf(me));
    const target = { host: hostOf(node.id), port: 7_000 };
    for (let at = 0; at < INBOUND_CONNECTIONS_MAX; at += 1) {
      const connection = await flooder.dial(target, { protocol: RAFT_PROTOCOL });
      if (at % 2 === 0) await connection.send(encodeHello({ from: me, to: node.id }));
    }
    await cluster.add(other);
    const { node: leader } = await cluster.elect();
    await cluster.finish(leader.propose(text("heard")));
    await flooder.close();
  });

  it("may carry a forwarded read, which does not mark its origin as active", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    const { node } = await cluster.elect();
    const asker = nodeId([1, 2, 3].find((id) => id !== node.id)!);
    await cluster.crash(asker);
    const isActive = () =>
      node.status().core.peers.find(({ id }) => id === asker)?.recentlyActive !== false;
    await cluster.until(() => !isActive());
    const member = cluster.network.transport(hostOf(me));
    const connection = await member.dial(
      { host: hostOf(node.id), port: 7_000 },
      { protocol: RAFT_PROTOCOL },
    );
    let closed = false;
    void connection.closed.then(() => (closed = true));
    const read = { from: asker, to: node.id, term: term(0), type: "read-index" } as const;
    await connection.send(encodeHello({ from: me, to: node.id }));
    await connection.send(reportFrame({ from: me, to: node.id }));
    await connection.send(batch({ ...read, context: new Uint8Array(16) }));
    await cluster.finish(node.read());
    expect(closed).toBe(false);
    expect(isActive()).toBe(false);
    await member.close();
  });

  it("sends a non-member one verdict per applied index, and still handles its messages", async () => {
    await using cluster = await Cluster.start([1]);
    const { node } = await cluster.elect();
    const stranger = cluster.network.transport(hostOf(me));
    const connection = await stranger.dial(
      { host: hostOf(1), port: 7_000 },
      { protocol: RAFT_PROTOCOL },
    );
    const verdicts: number[] = [];
    const reading = (async () => {
      for await (const frame of connection.frames) {
        if (decodeReport(frame) === undefined) verdicts.push(decodeNonMemberNotice(frame).index);
      }
    })().catch(() => undefined);
    const probe = batch();
    await connection.send(hello);
    await connection.send(report);
    for (let count = 0; count < 3; count += 1) await connection.send(probe);
    await cluster.breathe();
    const { commit } = node.status().core;
    expect(verdicts).toEqual([commit]);
    await cluster.finish(node.propose(text("a")));
    await connection.send(batch({ ...heartbeat, term: term(50), context: new Uint8Array(0) }));
    await cluster.breathe();
    expect(verdicts).toEqual([commit, commit + 1]);
    expect(node.status()).toMatchObject({ leader: me, core: { term: 50 } });
    await stranger.close();
    await reading;
  });

  it("stops the members of a former group whose state this node took over under a new id", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    await cluster.elect();
    await cluster.crash(1);
    const { node: leader } = await cluster.elect();
    const transport = cluster.network.transport(hostOf(1));
    const { node } = await cluster.add(9, {
      formerIds: [victim],
      core: { bootstrap: { voters: [me] } },
      transport: createPeerTransport({
        transport,
        listen: { host: hostOf(1), port: 7_000 },
        resolve: () => undefined,
      }),
    });
    await cluster.until(() => node.status().leader === me);
    const { term: own } = node.status().core;
    await cluster.until(() =>
      [2, 3].every((id) => cluster.get(id).node.status().state === "removed"),
    );
    await expect(leader.propose(text("lost"))).rejects.toMatchObject({ code: "not-a-member" });
    await cluster.finish(node.propose(text("kept")));
    expect(node.status().core).toMatchObject({ term: own, role: "leader" });
    await cluster.finish(node.stop());
    await transport.close();
  });

  it("queues a limited number of writes on a member whose disk is stalled", async () => {
    const gates: Gates = {};
    await using cluster = new Cluster();
    const core = { bootstrap: { voters: [victim, me] } };
    const { node } = await cluster.add(1, { core, storage: createGatedStore(gates) });
    gates.append = new Promise(() => undefined);
    const leader = cluster.network.transport(hostOf(me));
    const connection = await leader.dial(
      { host: hostOf(1), port: 7_000 },
      { protocol: RAFT_PROTOCOL },
    );
    await connection.send(hello);
    await connection.send(report);
    const empty = { type: "append", index: logIndex(1), logTerm: term(1), entries: [] } as const;
    // The term is new to it, and has to be written first.
    const frame = batch({ ...envelope, ...empty, term: term(50), commit: logIndex(1) });
    for (let sent = 0; sent < FOLLOWER_WRITES_MAX + 100; sent += 1) {
      await connection.send(frame);
      await cluster.breathe();
    }
    expect(node.status().storage.pendingRequests).toBe(FOLLOWER_WRITES_MAX);
    await leader.close();
  });

  it("may bring a leader the next leader's snapshot, which rejects its pending proposals", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    const { node } = await cluster.elect();
    cluster.network.partition([[hostOf(node.id), hostOf(me)]]);
    const call = node.propose(text("lost"));
    call.catch(() => undefined);
    await cluster.breathe();
    const transport = cluster.network.transport(hostOf(me));
    const connection = await transport.dial(
      { host: hostOf(node.id), port: 7_000 },
      { protocol: SNAPSHOT_PROTOCOL },
    );
    const data = text("[]");
    const later = { ...envelope, to: node.id, term: term(99) };
    const message = { ...snapshot, ...later };
    await connection.send(encodeHello({ from: me, to: node.id }));
    await connection.send(offer(message, data.byteLength));
    await connection.send(data);
    await connection.send(encodeSnapshotDigest(crc32(data)));
    await expect(cluster.finish(call)).rejects.toMatchObject({
      code: "leadership-lost",
      outcome: "unknown",
    });
    await transport.close();
  });

  it("is refused by a node that has stopped", async () => {
    const network = createMemoryNetwork();
    const cluster = await Cluster.start([1]);
    const { node } = await cluster.elect();
    await cluster.finish(node.stop());
    const server = network.transport("server");
    const listener = await server.listen({
      address: { host: "server", port: 0 },
      onConnection: (connection) => {
        node.accept(connection);
      },
    });
    const client = network.transport("client");
    const connection = await client.dial(listener.address, { protocol: RAFT_PROTOCOL });
    await connection.closed;
    await client.close();
    await server.close();
    await cluster[Symbol.asyncDispose]();
  });
});
