import { afterEach, expect, test } from "vitest";
import type { SwimDriver, SwimDriverOptions, Tables } from "../../src/driver/index.ts";
import { createTables } from "../../src/driver/index.ts";
import { decodeEntries, encodeEntries } from "../../src/table/codec.ts";
import { TABLE_BUCKETS } from "../../src/table/store.ts";
import type { TableChange } from "../../src/table/watcher.ts";
import { createMemoryNetwork } from "./memory-network.ts";

/** So that the numbers of a value are easy to read. */
const bytes = (text: string) => new TextEncoder().encode(text);
const text = (value: Uint8Array | undefined) => value && new TextDecoder().decode(value);

let network = createMemoryNetwork();
let opened: Tables[] = [];
afterEach(() => {
  for (const tables of opened) tables.stop();
  opened = [];
  network.stopAll();
  network = createMemoryNetwork();
});

interface Node {
  readonly driver: SwimDriver;
  readonly tables: Tables;
}

interface NodeOptions extends Partial<SwimDriverOptions> {
  readonly retentionMs?: number | undefined;
}

function open(name: string, { retentionMs, ...driverOptions }: NodeOptions = {}): Node {
  const driver = network.add(name, driverOptions);
  driver.start();
  let seed = name.charCodeAt(0);
  const random = () => (seed = (seed * 16807) % 2147483647) / 2147483647;
  const options = { clock: network.clock, random, syncIntervalMs: 1000, retentionMs };
  const tables = createTables(driver, options);
  opened.push(tables);
  return { driver, tables };
}

async function openThree(options?: NodeOptions): Promise<readonly [Node, Node, Node]> {
  const nodes = [open("a", options), open("b", options), open("c", options)] as const;
  const joins = nodes.slice(1).map(({ driver }) => driver.join([network.addressOf("a")]));
  await network.advance(1000);
  await Promise.all(joins);
  return nodes;
}

const see = ({ tables }: Node, key = "k") => text(tables.get("t", key)?.value);

/** What a watcher told so far, in short. */
function record(node: Node): string[] {
  const seen: string[] = [];
  void (async () => {
    for await (const change of node.tables.watch("t")) seen.push(lineOf(change));
  })();
  return seen;
}

const lineOf = (change: TableChange): string =>
  change.type === "put" ? `${change.key}=${text(change.value)}` : `-${change.key}`;

test("a write and a deletion reach all members quickly", async () => {
  const [a, b, c] = await openThree();
  const seen = record(c);
  const value = Buffer.from("1");
  a.tables.put("t", "k", value);
  value.fill("2");
  await network.advance(600);
  expect([a, b, c].map((node) => see(node))).toEqual(["1", "1", "1"]);
  expect(b.tables.list("t")).toMatchObject([{ key: "k", owner: "a" }]);
  expect(b.tables.delete("t", "k")).toBe(false);
  expect(a.tables.delete("t", "k")).toBe(true);
  await network.advance(600);
  expect([a, b, c].map((node) => see(node))).toEqual([undefined, undefined, undefined]);
  expect(seen).toEqual(["k=1", "-k"]);
});

test("a value too large for a packet arrives with the next comparisons", async () => {
  const [a, b, c] = await openThree();
  a.tables.put("t", "k", new Uint8Array(5000));
  await network.advance(8000);
  for (const node of [b, c]) expect(node.tables.get("t", "k")!.value.length).toBe(5000);
  expect(() => a.tables.put("t", "k", new Uint8Array(65_537))).toThrow("65537");
  expect(() => a.tables.put("", "k", bytes("1"))).toThrow("topic");
});

test("NetworkDB: entries of a failed member are hidden, and reappear when it returns", async () => {
  const [a, b, c] = await openThree();
  const seen = record(b);
  c.tables.put("t", "k", bytes("1"));
  await network.advance(600);
  network.silence("c");
  await network.advance(10_000);
  expect(b.driver.member("c")!.state).toBe("dead");
  expect([see(a), see(b), see(c)]).toEqual([undefined, undefined, "1"]);
  network.hear("c");
  await network.advance(15_000);
  expect([see(a), see(b)]).toEqual(["1", "1"]);
  expect(seen).toEqual(["k=1", "-k", "k=1"]);
});

test("entries of a suspected member are hidden until it refutes", async () => {
  const [a, b, c] = await openThree();
  const seen = record(b);
  c.tables.put("t", "k", bytes("1"));
  await network.advance(600);
  b.driver.suspectNow("c");
  expect([see(a), see(b)]).toEqual(["1", undefined]);
  await network.advance(1000);
  expect([see(a), see(b)]).toEqual(["1", "1"]);
  expect(seen).toEqual(["k=1", "-k", "k=1"]);
});

test("a write by a second member with the same name is overridden once per comparison", async () => {
  const [a, b, c] = await openThree();
  a.tables.put("t", "k", bytes("mine"));
  for (const time of [10, 20, 30]) {
    hear(a, { topic: "t", key: "k", owner: "a", time, value: bytes("theirs") });
  }
  expect(see(a)).toBe("theirs");
  await network.advance(3000);
  expect([a, b, c].map((node) => see(node))).toEqual(["mine", "mine", "mine"]);
});

test("a later write of another member wins over entries from the owner's earlier run", async () => {
  const [a, b, c] = await openThree();
  a.tables.put("t", "k", bytes("mine"));
  for (const time of [10, 20]) {
    for (const node of [a, b]) {
      hear(node, { topic: "t", key: "k", owner: "a", time, value: bytes("old") });
    }
  }
  b.tables.put("t", "k", bytes("new"));
  await network.advance(3000);
  expect([a, b, c].map((node) => see(node))).toEqual(["new", "new", "new"]);
});

test("NetworkDB: a member's entries are deleted permanently when it leaves", async () => {
  const [a, b, c] = await openThree();
  c.tables.put("t", "k", bytes("1"));
  await network.advance(600);
  const leaving = c.driver.leave();
  await network.advance(3000);
  await leaving;
  expect([see(a), see(b)]).toEqual([undefined, undefined]);
  await network.advance(7000);
  // Nor does one who forgot it get it back from one who did not yet.
  expect([await heldAt(a, b), await heldAt(b, a)]).toEqual([[], []]);
});

const entryOf = (key: string) => ({ topic: "t", key, owner: "b", time: 9, value: bytes("1") });

test("updates that arrive while a member leaves are accepted, and not spread", async () => {
  const errors: unknown[] = [];
  const a = open("a", { onListenerError: (error) => errors.push(error) });
  const b = network.add("b");
  b.start();
  const join = a.driver.join([network.addressOf("b")]);
  await network.settle();
  await join;
  const news = ["k1", "k2"].map((key) => entryOf(key));
  // The member leaves while the answer to its comparison is under way.
  b.serve(16, () => {
    void a.driver.leave();
    return encodeEntries(news, network.clock.now(), TABLE_BUCKETS / 8);
  });
  await network.advance(1500);
  expect(a.driver.status()).toBe("left");
  hear(a, entryOf("k3"));
  expect(["k1", "k2", "k3"].map((key) => see(a, key))).toEqual(["1", "1", "1"]);
  expect(errors).toEqual([]);
});

test("a stopped member writes nothing, not even locally", () => {
  const { driver, tables } = open("a");
  tables.put("t", "k", bytes("1"));
  driver.stop();
  expect(() => tables.put("t", "k", bytes("2"))).toThrow("the member is stopped");
  expect(() => tables.delete("t", "k")).toThrow("the member is stopped");
  expect(text(tables.get("t", "k")?.value)).toBe("1");
});

/** Gives a node an entry as if it had come from the network. */
function hear(node: Node, entry: Parameters<typeof encodeEntries>[0][0]): void {
  const payload = encodeEntries([entry], network.clock.now(), 1);
  payload[0] = 0xd7;
  node.driver.handleDatagram(network.addressOf("b"), Uint8Array.of(8, ...payload));
}

test("NetworkDB: a deletion that arrives before its value is remembered", async () => {
  const [a] = await openThree();
  hear(a, { topic: "t", key: "k", owner: "b", time: 9, value: undefined });
  hear(a, { topic: "t", key: "k", owner: "b", time: 8, value: bytes("old") });
  expect(see(a)).toBeUndefined();
});

test("NetworkDB: an older value that arrives late replaces nothing", async () => {
  const [a, b, c] = await openThree();
  const seen = [record(a), record(c)];
  hear(a, { topic: "t", key: "k", owner: "b", time: 9, value: bytes("new") });
  hear(a, { topic: "t", key: "k", owner: "b", time: 8, value: bytes("old") });
  expect(see(a)).toBe("new");
  // Its owner, which wrote neither in this life, says so.
  await network.advance(3000);
  expect([a, b, c].map((node) => see(node))).toEqual([undefined, undefined, undefined]);
  // Nor was the newer one kept from being passed on.
  expect(seen).toEqual([
    ["k=new", "-k"],
    ["k=new", "-k"],
  ]);
});

test("NetworkDB: writes of a restarted member are accepted although its clock restarts", async () => {
  const [a, b, c] = await openThree();
  for (let n = 1; n <= 20; n += 1) c.tables.put("t", "k", bytes(`old ${n}`));
  c.tables.put("t", "gone", bytes("old"));
  await network.advance(1000);
  c.tables.stop();
  c.driver.stop();
  const again = open("c");
  again.tables.put("t", "k", bytes("new"));
  const join = again.driver.join([network.addressOf("a")]);
  await network.advance(6000);
  await join;
  expect([a, b, again].map((node) => see(node))).toEqual(["new", "new", "new"]);
  expect([a, b].map((node) => see(node, "gone"))).toEqual([undefined, undefined]);
});

test("NetworkDB: two writes with the same time converge to one value", async () => {
  const [a, b, c] = await openThree();
  a.tables.put("t", "k", bytes("by a"));
  b.tables.put("t", "k", bytes("by b"));
  await network.advance(3000);
  expect([a, b, c].map((node) => see(node))).toEqual(["by b", "by b", "by b"]);
});

test("NetworkDB: a watcher gets the present entries, then each change once, even if it is slow", async () => {
  const [a, b] = await openThree();
  a.tables.put("t", "k", bytes("0"));
  await network.advance(600);
  const watcher = b.tables.watch("t");
  expect(lineOf((await watcher.next()).value!)).toBe("k=0");
  for (let n = 1; n <= 5; n += 1) {
    a.tables.put("t", "k", bytes(String(n)));
    a.tables.put("t", "short", bytes("lived"));
    await network.advance(400);
    a.tables.delete("t", "short");
    await network.advance(400);
  }
  expect(lineOf((await watcher.next()).value!)).toBe("k=5");
  a.tables.put("t", "end", bytes("1"));
  await network.advance(600);
  expect(lineOf((await watcher.next()).value!)).toBe("end=1");
  await watcher.return?.();
  expect((await watcher.next()).done).toBe(true);
});

test("a watcher answers two concurrent calls of next", async () => {
  const [a] = await openThree();
  const watcher = a.tables.watch("t");
  const both = [watcher.next(), watcher.next(), watcher.next()];
  a.tables.put("t", "k", bytes("1"));
  a.tables.put("t", "l", bytes("2"));
  expect(lineOf((await both[0])!.value!)).toBe("k=1");
  expect(lineOf((await both[1])!.value!)).toBe("l=2");
  a.tables.stop();
  expect((await both[2])!.done).toBe(true);
});

/** All that a node holds, deletions included, as it tells a peer that holds something else. */
async function heldAt({ driver }: Node, asker: Node): Promise<readonly string[]> {
  const answer = asker.driver.request(driver.name, 16, new Uint8Array(4 * 256).fill(1));
  await network.advance(100);
  return decodeEntries((await answer)!.subarray(32), 0).map(({ key }) => key);
}

test("deletions are forgotten by all members while other entries change", async () => {
  const [a, b, c] = await openThree({ retentionMs: 10_000 });
  for (let n = 0; n < 300; n += 1) a.tables.put("t", `${n}`, bytes("1"));
  for (let n = 0; n < 300; n += 1) a.tables.delete("t", `${n}`);
  for (let turn = 0; turn < 60; turn += 1) {
    // Too large for gossip, so that comparisons always find something.
    for (let n = 0; n < 20; n += 1) {
      b.tables.put("t", `large ${n}`, new Uint8Array(1500).fill(turn));
    }
    await network.advance(500);
  }
  for (const [node, asker] of [
    [a, b],
    [b, c],
    [c, a],
  ] as const) {
    expect((await heldAt(node, asker)).filter((key) => !key.startsWith("large"))).toEqual([]);
  }
});

test("all entries arrive, even if they exceed one comparison", async () => {
  const [a, b] = [open("a"), open("b")];
  const total = 2000;
  for (let n = 0; n < total; n += 1) a.tables.put("t", `${n}`, new Uint8Array(4000));
  const join = b.driver.join([network.addressOf("a")]);
  await network.advance(60_000);
  await join;
  expect(b.tables.list("t").length).toBe(total);
});

test("with a small stream limit, a comparison carries as many entries as fit", async () => {
  const config = { streamBytesMax: 8192 };
  const [a, b] = [open("a", { config }), open("b", { config })];
  for (let n = 0; n < 30; n += 1) a.tables.put("t", `${n}`, new Uint8Array(1500));
  // No stream carries it.
  a.tables.put("t", "huge", new Uint8Array(10_000));
  const join = b.driver.join([network.addressOf("a")]);
  await network.advance(30_000);
  await join;
  expect(b.tables.list("t").length).toBe(30);
});

test("tables close when their member stops", async () => {
  const { driver, tables } = open("a");
  const change = tables.watch("t").next();
  driver.stop();
  await network.advance(2000);
  expect((await change).done).toBe(true);
  expect(network.timersPending()).toBe(0);
});

test("a watch on closed tables ends at once", async () => {
  const { tables } = open("a");
  tables.stop();
  expect((await tables.watch("t").next()).done).toBe(true);
});

test("writing the same value again is not a change, on any member", async () => {
  const [a, b] = await openThree();
  const seen = [record(a), record(b)];
  for (const value of ["1", "1", "2"]) {
    a.tables.put("t", "k", bytes(value));
    await network.advance(600);
  }
  expect(seen).toEqual([
    ["k=1", "k=2"],
    ["k=1", "k=2"],
  ]);
});

test.each([{ syncIntervalMs: 0 }, { syncIntervalMs: NaN }, { retentionMs: -1 }])(
  "%o is refused, and leaves room for other tables",
  (options) => {
    const { driver, tables } = open("a");
    tables.stop();
    expect(() => createTables(driver, options)).toThrow(
      expect.objectContaining({ code: "invalid-argument" }) as Error,
    );
    createTables(driver).stop();
  },
);

test("a watch ends when its signal aborts or the tables close", async () => {
  const [a] = await openThree();
  const abort = new AbortController();
  const watches = [a.tables.watch("t", { signal: abort.signal }), a.tables.watch("t")];
  const ends = watches.map(async (watch) => (await watch.next()).done);
  abort.abort();
  expect(await ends[0]).toBe(true);
  a.tables.stop();
  expect(await ends[1]).toBe(true);
});

test("NetworkDB: a late update from a member that has left restores nothing", async () => {
  const [a, b, c] = await openThree();
  c.tables.put("t", "k", bytes("1"));
  await network.advance(600);
  const leaving = c.driver.leave();
  await network.advance(3000);
  await leaving;
  c.tables.stop();
  c.driver.stop();
  const seen = record(b);
  hear(a, { topic: "t", key: "k", owner: "c", time: 99, value: bytes("late") });
  await network.advance(5000);
  expect([see(a), see(b)]).toEqual([undefined, undefined]);
  expect(seen).toEqual([]);
});

test("NetworkDB: entries that a member wrote before it joined are spread by the join", async () => {
  const [a, b] = await openThree();
  const late = open("d");
  late.tables.put("t", "k", bytes("1"));
  await network.advance(3000);
  const join = late.driver.join([network.addressOf("a")]);
  await network.advance(400);
  await join;
  expect([see(a), see(b)]).toEqual(["1", "1"]);
});

test("NetworkDB: concurrent exchanges lose no entries", async () => {
  const nodes = await openThree();
  // Too large for gossip: only exchanges carry them.
  for (const { driver, tables } of nodes) tables.put("t", driver.name, new Uint8Array(5000));
  await network.advance(8000);
  for (const { tables } of nodes) expect(tables.list("t")).toHaveLength(3);
});

test("NetworkDB: a flood of updates from others does not delay a member's own writes", async () => {
  const [a, b, c] = await openThree();
  for (let n = 0; n < 5000; n += 1) {
    hear(a, { topic: "flood", key: `${n}`, owner: "b", time: n + 1, value: new Uint8Array(100) });
  }
  a.tables.put("t", "k", bytes("1"));
  // Before the first exchange.
  await network.advance(400);
  expect([see(b), see(c)]).toEqual(["1", "1"]);
});
