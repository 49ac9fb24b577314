import { openFileStore } from "@waggle/raft-storage/file";
import { createFaultVfs, type FaultVfs } from "@waggle/raft-storage/testing";
import { createMemoryNetwork } from "@waggle/transport/memory";
import { describe, expect, it } from "vitest";
import { createAddressBook, createPeerTransport, createRaftNode, nodeId } from "../../src/index.ts";
import type { AddressBook, RaftNode } from "../../src/index.ts";
import { createTestCluster } from "../../src/testing/index.ts";
import { Register, text } from "../register.ts";
import { silentLogger } from "../silent-logger.ts";

interface StartOptions {
  readonly host?: string;
  /** Hosts by member id. Default: those of the members 1 and 2 of the group. */
  readonly known?: Readonly<Record<number, string>>;
}

const at = (host: string) => ({ host, port: 7_000 });

/**
 * Starts the groups `a` and `b` on one network. Each member is named like its first host: `a1`.
 * @param groupless - Members that tell no group with their addresses, like those without metadata.
 */
async function startGroups(seed: number, groupless: readonly string[] = []) {
  const world = await createTestCluster({ seed, members: 0, stateMachine: () => new Register() });
  const { clock } = world;
  const random = () => world.random.next();
  const timers = { schedule: (ms: number, run: () => void) => void clock.setTimer(ms, run) };
  const network = createMemoryNetwork({ latencyMs: 1, timers });
  const members = new Map<string, { node: RaftNode; book: AddressBook; vfs: FaultVfs }>();
  /** Each entry that a transport has set, as `a1: 3 at a3`. */
  const learned = new Set<string>();

  async function start(name: string, { host = name, known }: StartOptions = {}): Promise<void> {
    const id = nodeId(Number(name[1]));
    const vfs = members.get(name)?.vfs.restart({ random }) ?? createFaultVfs({ random });
    const book = createAddressBook(id);
    for (const [peer, each] of Object.entries(known ?? { 1: `${name[0]}1`, 2: `${name[0]}2` })) {
      if (Number(peer) !== id) book.set(Number(peer), at(each));
    }
    const set: AddressBook["set"] = (peer, address) => {
      learned.add(`${name}: ${peer} at ${address.host}`);
      book.set(peer, address);
    };
    const options = { listen: at(host), addresses: { ...book, set }, clock };
    const transport = createPeerTransport({ ...options, transport: network.transport(host) });
    if (groupless.includes(name)) delete transport.setGroupId;
    const files = { directory: "/raft", segmentBytes: 16_384, idleMarkMs: 0, vfs };
    const node = await world.settle(
      createRaftNode({
        id,
        core: { random, bootstrap: id <= 3 ? { voters: [1, 2, 3].map(nodeId) } : undefined },
        storage: await world.settle(openFileStore({ ...files, nowMs: () => clock.now() })),
        transport,
        stateMachine: new Register(),
        clock,
        logger: silentLogger,
      }),
    );
    members.set(name, { node, book, vfs });
  }

  const nodeOf = (name: string) => members.get(name)!.node;
  const write = (name: string) => world.settle(nodeOf(name).submit(text(name)));
  for (const name of ["a1", "a2", "a3", "b1", "b2", "b3"]) await start(name);
  for (const name of members.keys()) await write(name);
  await world.advance(1_000);
  return {
    world,
    start,
    write,
    nodeOf,
    stop: (name: string) => world.settle(nodeOf(name).stop()),
    hostsOf: (name: string) => {
      const hosts = members
        .get(name)!
        .book.entries()
        .map(([, { host }]) => host);
      return hosts.sort().join();
    },
    learned,
  };
}

describe.each([3, 4])("addresses beside another group: seed %i", (seed) => {
  it.each([[[]], [["b1", "b2", "b3"]], [["a3"]], [["a1", "b3"]]])(
    "stay apart when a host changes its group; members that tell no group: %j",
    async (groupless: string[]) => {
      const { world, start, stop, write, hostsOf, learned } = await startGroups(seed, groupless);
      for (const name of ["a3", "b3"]) await stop(name);
      await start("b3", { host: "a3" });
      await world.advance(10_000);
      await start("a3", { host: "a3-new" });
      await world.advance(10_000);
      for (const name of ["a1", "a2", "a3"].filter((each) => !groupless.includes(each))) {
        await write(name);
        const own = [...learned].filter((entry) => entry.startsWith(name));
        expect(own.filter((entry) => entry.includes("at b"))).toEqual([]);
      }
      const inOtherGroup = [...learned].filter((entry) => entry.startsWith("b"));
      if (!groupless.includes("a1")) expect(inOtherGroup.join()).not.toMatch(/at a[12]/);
      if (groupless.length > 0) return;
      await write("b3");
      for (const name of ["a1", "a2", "a3"]) expect(hostsOf(name)).toBe("a1,a2,a3-new");
      for (const name of ["b1", "b2", "b3"]) expect(hostsOf(name)).toBe("a3,b1,b2");
    },
  );

  it("heal in a book that was wrong, and do not spread from it", async () => {
    const { world, start, stop, write, nodeOf, hostsOf, learned } = await startGroups(seed);
    await stop("a3");
    await start("a3", { known: { 1: "b1", 2: "a2", 4: "b4" } });
    await start("b4");
    await world.settle(nodeOf("b1").addMember(nodeId(4)));
    await stop("a3");
    learned.clear();
    await start("a3", { known: { 1: "b1", 2: "a2", 4: "b4" } });
    await world.advance(5_000);
    await write("a3");
    expect([...learned].filter((entry) => /^a.*at b|^b.*at a/.test(entry))).toEqual([]);
    expect(hostsOf("a3")).toBe("a1,a2,a3");
  });

  it("reach a new member only from the group that adds it", async () => {
    const { world, start, write, nodeOf, hostsOf, learned } = await startGroups(seed);
    await start("a4", { known: { 1: "b1", 2: "a2" } });
    await world.advance(1_000);
    await world.settle(nodeOf("a1").addMember(nodeId(4)));
    await write("a4");
    await world.advance(1_000);
    expect([...learned].filter((entry) => /^a.*at b/.test(entry))).toEqual([]);
    expect(["a4", "b1", "b2"].map(hostsOf)).toEqual(["a1,a2,a3,a4", "b1,b2,b3", "b1,b2,b3"]);
  });

  it("are not replaced by a new node with the id of a member", async () => {
    const { world, start, stop, nodeOf, hostsOf } = await startGroups(seed);
    await start("a4");
    await world.settle(nodeOf("a1").addMember(nodeId(4)));
    await world.advance(1_000);
    await stop("a4");
    await start("b4", { known: { 1: "a1" } });
    await world.advance(10_000);
    expect(["a1", "a2"].map(hostsOf)).toEqual(["a1,a2,a3,a4", "a1,a2,a3,a4"]);
    expect(nodeOf("b4").status()).toMatchObject({ state: "running", groupId: undefined });
  });

  it("follow a member that tells no group and has moved", async () => {
    const { world, start, stop, write, nodeOf, hostsOf } = await startGroups(seed, ["a3"]);
    await stop("a3");
    await start("a3", { host: "a3-new" });
    await write("a3");
    await world.advance(1_000);
    expect(hostsOf(`a${nodeOf("a1").status().leader}`)).toBe("a1,a2,a3-new");
  });
});
