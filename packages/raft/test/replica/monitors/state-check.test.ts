import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { type AppliedEntry, nodeId, type StateHash } from "../../../src/index.ts";
import { readStateReport } from "../../../src/replica/monitors/state-report.ts";
import { withSessions } from "../../../src/sessions/index.ts";
import { createTestCluster } from "../../../src/testing/index.ts";
import { silentLogger } from "../../silent-logger.ts";

class Counter {
  count = 0;
  scheme = "count/1";
  hashCalls = 0;
  pause: (() => Promise<unknown>) | undefined;

  async apply(entries: readonly AppliedEntry[]) {
    const results = entries.map(() => ++this.count);
    await this.pause?.();
    return results;
  }

  snapshot() {
    return Readable.from([Buffer.from(String(this.count))]);
  }

  async restore(_index: number, chunks: AsyncIterable<Uint8Array>) {
    this.count = Number(await text(chunks));
  }

  stateHash(): StateHash | undefined {
    this.hashCalls += 1;
    return { scheme: this.scheme, hash: String(this.count) };
  }
}

async function start(members = 3) {
  const errors: string[] = [];
  const events: string[] = [];
  const cluster = await createTestCluster({
    seed: Number(process.env["TEST_SEED"] ?? 1),
    members,
    stateMachine: () => new Counter(),
    logger: () => ({ ...silentLogger, error: (message) => void errors.push(message) }),
  });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  const leader = await cluster.elected();
  const [follower, witness = leader] = cluster.members.filter((member) => member !== leader);
  witness.node.subscribe(({ type }) => {
    if (type.startsWith("state-")) events.push(type);
  });
  const submit = () => witness.node.submit(Uint8Array.of(1));
  const write = async (restMs = 3_000) => {
    await cluster.settle(submit());
    await cluster.advance(restMs);
  };
  const check = () => witness.node.status().stateCheck;
  return { cluster, leader, follower: follower!, witness, errors, events, submit, write, check };
}

test("idle members agree at their applied index, and then neither hash nor write", async () => {
  const { cluster, leader, write } = await start();
  await write();
  const { applied } = leader.node.status();
  const { hashCalls } = leader.stateMachine;
  await cluster.advance(10_000);
  const stateCheck = { agreedIndex: applied, difference: undefined };
  for (const { node } of cluster.members) {
    expect(node.status()).toMatchObject({ applied, stateCheck });
  }
  expect(leader.stateMachine.hashCalls).toBe(hashCalls);
});

test.each(["leader", "follower"] as const)("all name a %s until it agrees again", async (role) => {
  const { [role]: wrong, write, check, errors, events } = await start();
  wrong.stateMachine.count += 1;
  await write();
  await write();
  expect(check().difference).toMatchObject({ members: [wrong.id], hasMajority: true });
  expect(errors).toEqual(Array(3).fill(expect.stringContaining(`of member ${wrong.id} differs`)));
  wrong.stateMachine.count -= 1;
  await write();
  expect(events).toEqual(["state-differs", "state-agrees"]);
});

test.each([
  [1, 300],
  [1, 23],
  [37, 29],
])("it takes seconds and few hashes with %i writes each %i ms", async (count, everyMs) => {
  const { cluster, follower, submit, check, events } = await start();
  follower.stateMachine.pause = () => cluster.sleep(cluster.random.range(0, 10));
  const writes: Promise<unknown>[] = [];
  const load = async () => {
    for (let ms = 0; ms < 4_000; ms += everyMs) {
      writes.push(...Array.from({ length: count }, submit));
      await cluster.advance(everyMs);
    }
  };
  await load();
  expect(check().agreedIndex).toBeGreaterThan(writes.length / 4);
  expect(events).toEqual([]);
  follower.stateMachine.count += 1;
  await load();
  expect(check().difference?.members).toEqual([follower.id]);
  expect(follower.stateMachine.hashCalls).toBeLessThan(50);
  await cluster.settle(Promise.all(writes));
});

test("the alarm survives the member's outage and an election, and ends with its removal", async () => {
  const { cluster, leader, witness, write, check, events } = await start();
  leader.stateMachine.count += 1;
  await write();
  cluster.crash(leader.id);
  await cluster.elected();
  await write(10_000);
  expect(check().difference?.members).toEqual([leader.id]);
  await cluster.start(4);
  await cluster.settle(witness.node.replaceMember(leader.id, { id: nodeId(4) }));
  await cluster.advance(3_000);
  expect(events).toEqual(["state-differs", "state-agrees"]);
  expect(check().agreedIndex).toBe(witness.node.status().applied);
});

test("a restart that repairs the state ends the alarm without a write", async () => {
  const { cluster, follower, write, events } = await start();
  follower.stateMachine.count += 1;
  await write();
  cluster.crash(follower.id);
  await cluster.start(follower.id);
  await cluster.advance(5_000);
  expect(events).toEqual(["state-differs", "state-agrees"]);
  expect(follower.node.status().stateCheck.agreedIndex).toBe(follower.node.status().applied);
});

test("without a majority it blames nobody, until a third member decides", async () => {
  const { cluster, leader, follower, witness, write, check, errors } = await start();
  cluster.crash(follower.id);
  leader.stateMachine.count += 1;
  await write(6_000);
  const members = [leader.id, witness.id].sort();
  expect(check().difference).toMatchObject({ members, hasMajority: false });
  expect(errors[0]).toContain("no majority shows which is right");
  await cluster.start(follower.id);
  await cluster.advance(5_000);
  expect(check().difference).toMatchObject({ members: [leader.id], hasMajority: true });
});

test("another scheme is not compared, and does not hide a difference of others", async () => {
  const { leader, follower, write, check, events } = await start(5);
  Object.assign(leader.stateMachine, { scheme: "count/2", count: 100 });
  await write(6_000);
  expect(events).toEqual([]);
  follower.stateMachine.count += 1;
  await write();
  expect(check().difference?.members).toEqual([follower.id]);
});

test("a state is not hashed in the middle of a slow apply", async () => {
  const { cluster, follower, write, events } = await start();
  for (let round = 0; round < 4; round++) {
    for (let count = 0; count < 4; count++) await write(0);
    await cluster.advance(100);
    follower.stateMachine.pause = () => cluster.sleep(2_000);
    await write(5_000);
    follower.stateMachine.pause = undefined;
  }
  expect(events).toEqual([]);
});

test.each<[string, () => unknown]>([
  ["throws", () => JSON.parse("") as unknown],
  ["rejects", () => Promise.reject(new Error("late"))],
  ["returns a string", () => "abc"],
  ["returns too much", () => ({ scheme: "count/1", hash: "x".repeat(129) })],
])("a stateHash that %s is logged once, and stops nothing", async (_name, stateHash) => {
  const { leader, write, errors } = await start();
  Object.assign(leader.stateMachine, { stateHash });
  await write();
  await write();
  expect(errors).toEqual([expect.stringContaining("stateHash failed")]);
  expect(leader.node.status().state).toBe("running");
});

test("withSessions passes the hash on", () => {
  expect(withSessions(new Counter()).stateHash?.()).toEqual({ scheme: "count/1", hash: "0" });
});

test.each([
  null,
  { hashes: "a", result: 1 },
  { hashes: [null, { index: -1, scheme: "a", hash: "b" }, { index: 1, scheme: "a" }] },
  { result: { agreedIndex: "1" } },
  { result: { difference: null } },
  { result: { difference: { index: 1, members: ["1"], hasMajority: true } } },
])("the report %j is ignored", (json) => {
  const { hashes = [], result } = readStateReport(json);
  expect([hashes, result]).toEqual([[], undefined]);
});
