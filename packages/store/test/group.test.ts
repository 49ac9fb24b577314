// The life of a group, in virtual time. The operator's simulation mixes these steps with faults.
import { describe, expect, test } from "vitest";
import type { Machine } from "./simulation/machine.ts";
import { Site } from "./simulation/site.ts";

const LONG_MS = 20_000;

async function setUp(founders = 0) {
  const site = await Site.create(1);
  const { world } = site;
  const machines = site.machines as [Machine, Machine, Machine, Machine, Machine];
  const complete = (group: readonly Machine[]) => world.settle(site.untilComplete(group));
  const read = async ({ store }: Machine) =>
    (await world.settle(store!.read())).get("register", "key")?.value;
  if (founders > 0) {
    site.start(machines.slice(0, founders));
    await complete(machines.slice(0, founders));
    await world.settle(machines[0].store!.update((tx) => tx.put("register", "key", "kept")));
  }
  return { site, world, machines, complete, read };
}

describe("no group is founded", () => {
  test("without all peers, and the log names the missing one", async () => {
    const { site, world, machines, complete } = await setUp();
    const [a, b, c] = machines;
    site.start([a, b], [a, b, c]);
    await world.advance(LONG_MS);
    expect(site.serving).toEqual([]);
    expect(b.log).toEqual([expect.stringContaining("its peers: app-2:7100 does not resolve.")]);

    site.start([c], [a, b, c]);
    await complete([a, b, c]);
  });

  test("while the lists differ", async () => {
    const { site, world, machines } = await setUp();
    const [a, b, c] = machines;
    site.start([a, b]);
    site.start([c], [a, b, c]);
    await world.advance(LONG_MS);
    expect(site.serving).toEqual([]);
    expect(a.log.at(-1)).toContain("app-2:7100 has other peers");
  });

  test("by a wiped majority that cannot reach the last member", async () => {
    const { site, world, machines } = await setUp(3);
    const [a, b, c] = machines;
    site.partition([c]);
    for (const machine of [a, b]) machine.replaceDisk();
    site.start([a, b], [a, b, c]);
    await world.advance(LONG_MS);
    site.partition([]);
    await world.advance(LONG_MS);
    expect(site.serving).toEqual([c]);
    for (const { log } of [a, b, c]) expect(log.at(-1)).toMatch(/has lost its data.*recoverStore/);
  });

  test("by a member that has met a group, even with a list of its own", async () => {
    const { site, world, machines } = await setUp(3);
    const [a, b, c, d] = machines;
    for (const machine of [b, c]) machine.crash();
    site.start([d], [a, d]);
    await world.advance(LONG_MS);
    a.crash();
    site.start([d]);
    await world.advance(LONG_MS);
    expect(site.serving).toEqual([]);
    expect(d.log.at(-1)).toContain("waits for a member of its group");
  });

  test("by a wiped sole founder that still has its first list", async () => {
    const { site, machines, complete, read } = await setUp(1);
    const [a, b, c] = machines;
    site.start([b, c], [a, b, c]);
    await complete([a, b, c]);
    a.replaceDisk();
    site.start([a]);
    await complete([a, b, c]);
    expect(await read(a)).toBe("kept");
  });

  test("with mustExist", async () => {
    const { site, world, machines } = await setUp();
    const [a] = machines;
    a.peers = [a];
    a.start({ mustExist: true });
    await world.advance(LONG_MS);
    expect(site.serving).toEqual([]);
    expect(a.log).toEqual([expect.stringContaining("because of mustExist")]);
  });
});

test("a member that once ran alone does not serve beside the real group", async () => {
  const { site, world, machines } = await setUp(3);
  const [a, b, c, d] = machines;
  site.start([d]);
  await world.until(() => d.store !== undefined);
  site.start([d], [a, b, c, d]);
  await world.advance(LONG_MS);
  expect(site.serving).toEqual([a, b, c]);
  expect(d.log.at(-1)).toContain("is in another group than app-0:7100");
});

test("a group grows without a call, shrinks with one, and grows again with one", async () => {
  const { site, world, machines, complete, read } = await setUp(1);
  const [a, b, c, d, e] = machines;
  site.start([b, c], [a, b, c]);
  await complete([a, b, c]);
  site.start([d, e], machines);
  await complete(machines);

  const { closed } = a.store!;
  await world.settle(a.store!.setMembers(["app-4"]));
  await world.advance(LONG_MS);
  expect((await closed)?.message).toContain("app-0 was removed");
  expect(site.serving).toEqual([e]);
  expect(b.log.at(-1)).toContain("call setMembers with app-1");

  await world.settle(e.store!.setMembers(machines.map(({ address }) => address)));
  await complete(machines);
  expect(await read(b)).toBe("kept");
});

test.each([
  [["app-0", "app-l"], "app-l must be started"],
  [["app-2"], "only 0 of the 1 remaining members answer"],
])("setMembers(%j) removes nobody", async (names, message) => {
  const { world, machines } = await setUp(3);
  const [a, , c] = machines;
  c.crash();
  const call = world.settle(a.store!.setMembers(names, { timeoutMs: 8_000 }));
  await expect(call).rejects.toThrow(message);
  expect(a.store!.members()).toHaveLength(3);
});

test("a restarted member has all writes when its start resolves", async () => {
  const { world, machines } = await setUp(3);
  const [a, , c] = machines;
  c.crash();
  await world.advance(3_000);
  await world.settle(a.store!.update((tx) => tx.put("register", "missed", "too")));
  c.start();
  await world.until(() => c.store !== undefined);
  expect(c.store!.view().count("register")).toBe(2);
});

test("the leader asks for a missing member only until that is back, also with an empty disk", async () => {
  const { site, world, machines, complete } = await setUp(3);
  const isLeader = ({ store }: Machine) => store!.raft.status().leader === store!.raft.id;
  const leader = site.serving.find(isLeader)!;
  const lost = site.serving.find((machine) => machine !== leader)!;
  lost.crash();
  lost.replaceDisk();
  await world.advance(LONG_MS);
  lost.start();
  await complete(machines.slice(0, 3));
  await world.advance(LONG_MS);
  expect(leader.log).toEqual([expect.stringContaining(`${lost.name}:7100 does not answer`)]);
});

test("the signal ends a wait, and the error says for whom", async () => {
  const { world, machines } = await setUp();
  const [a, b] = machines;
  const stop = new AbortController();
  a.peers = [a, b];
  a.start({ signal: stop.signal });
  await world.advance(1_000);
  stop.abort();
  await world.until(() => a.refusal !== undefined);
  expect(a.refusal).toMatchObject({ code: "unavailable" });
  expect(String(a.refusal)).toContain("app-0 waits for its peers: app-1:7100");
});

test.each([true, false])("close hands an election over; Raft's leader: %s", async (isLeader) => {
  const { world, site } = await setUp(3);
  const winner = site.serving.find(({ store }) => {
    const { id, leader } = store!.raft.status();
    return (id === leader) === isLeader;
  })!;
  const other = site.serving.find((machine) => machine !== winner)!;
  const first = await world.settle(winner.store!.campaign("register", "boss", winner.name));
  const next = other.store!.campaign("register", "boss", other.name);
  await world.advance(1_000);

  void winner.store!.close();
  await world.settle(next, { timeoutMs: 500 });
  expect(first.signal.aborted).toBe(true);
});

test("a complete group logs nothing, and greets nobody", async () => {
  const { world, site } = await setUp(3);
  await world.advance(LONG_MS);
  const { dials } = site;
  await world.advance(LONG_MS);
  expect(site.dials).toBe(dials);
  expect(site.machines.flatMap(({ log }) => log)).toEqual([]);
});
