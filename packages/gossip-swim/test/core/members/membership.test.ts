import { expect, test } from "vitest";
import { announcedMeta } from "../../../src/core/members/announcement.ts";
import type { Member } from "../../../src/index.ts";
import { incarnationMax } from "../../../src/limits.ts";
import { addressOf, alive, held, pushPull, says, sent, setup, told } from "../one-core.ts";

const dead = (name: string, from: string, incarnation = 1) =>
  ({ type: "dead", name, incarnation, from }) as const;
const suspect = (name: string, from: string, incarnation = 1) =>
  ({ type: "suspect", name, incarnation, from }) as const;

test("a leave from a state exchange counts at once; a death from it is only a suspicion", () => {
  const node = setup();
  node.receive("b", alive("b"), alive("c"), alive("d"));
  const answer = node.stream(
    pushPull(held("left", "c"), held("dead", "d"), held("left", "x"), held("dead", "y")),
  );
  expect(answer).toMatchObject({ type: "push-pull", isJoin: false });
  const states = ["c", "d", "x", "y"].map((name) => node.core.member(name)?.state);
  expect(states).toEqual(["left", "suspect", undefined, undefined]);
});

test("a refutation ends the suspicion, and reports its duration", () => {
  const node = setup();
  node.receive("b", alive("b"), alive("c"));
  node.receive("b", suspect("c", "b"));
  expect(node.core.explain("c")).toMatchObject({ accusers: ["b"], outcome: { type: "open" } });
  node.jump(100);
  const effects = node.receive("c", alive("c", 2));
  expect(effects).toContainEqual({
    type: "notify",
    event: expect.objectContaining({ type: "refuted", suspectedMs: 100 }) as unknown,
  });
  expect(node.core.counts().suspects).toBe(0);
  expect(node.core.explain("c")).toMatchObject({
    endedMs: 100,
    outcome: { type: "refuted", incarnation: 2 },
  });
});

test("a suspicion reports accuser, confirmations, duration and outcome", () => {
  const node = setup({ lastPing: false, suspicionConfirmations: 2 });
  node.receive("b", alive("b"), alive("c"), alive("d"), alive("e"));
  expect(node.core.explain("c")).toBeUndefined();
  node.jump(50);
  node.receive("b", suspect("c", "b"));
  node.jump(100);
  node.receive("d", suspect("c", "d"));
  node.jump(100);
  node.receive("e", dead("c", "e"));
  const story = { accusers: ["b", "d"], startedMs: 50, endedMs: 250 };
  expect(node.core.explain("c")).toEqual({ ...story, outcome: { type: "failed", by: "e" } });
  // Declared dead by one whose suspicion was never heard here: that is the story now, not the one
  // before.
  node.receive("c", alive("c", 2));
  node.jump(50);
  node.receive("e", dead("c", "e", 2));
  expect(node.core.explain("c")).toEqual({
    accusers: ["e"],
    startedMs: 300,
    endedMs: 300,
    outcome: { type: "failed", by: "e" },
  });
});

test("a member at the highest incarnation cannot be accused, but can leave", () => {
  const node = setup();
  node.receive("b", alive("b"), alive("c", incarnationMax));
  node.receive("b", suspect("c", "b", incarnationMax), dead("c", "b", incarnationMax));
  expect(node.core.member("c")!.state).toBe("alive");
  node.receive("b", dead("c", "c", incarnationMax));
  expect(node.core.member("c")!.state).toBe("left");
});

test("failed members get gossip for a while, so that they can refute; members that left do not", () => {
  const node = setup({ gossipToTheDeadMs: 2000 });
  node.receive("b", alive("b"), alive("c"));
  node.receive("b", dead("b", "c"), dead("c", "c"));
  const lines = sent(node.pass(400));
  expect(lines).toContain("b < dead b 1 by c");
  expect(lines.filter((line) => line.startsWith("c <"))).toEqual([]);
  node.pass(2000);
  node.receive("d", alive("d"));
  expect(sent(node.pass(400)).filter((line) => line.startsWith("b <"))).toEqual([]);
});

test("an address may change with a newer announcement, never with an old one", () => {
  const node = setup();
  node.receive("b", alive("b", 5), alive("c"));
  expect(told(node.receive("c", alive("b", 4, { at: "elsewhere" })))).toEqual([]);
  expect(told(node.receive("c", alive("b", 5, { at: "elsewhere" })))).toEqual(["name-conflict"]);
  expect(told(node.receive("c", alive("b", 6, { at: "new-b" })))).toEqual(["update"]);
  expect(node.core.member("b")!.address).toEqual(addressOf("new-b"));
  const probe = node.run((core, now) => core.probeNow("b", now));
  expect(sent(probe)[0]).toBe("new-b < ping b");
});

test("an address in 4 and in 16 bytes is the same address, and is forwarded as received", () => {
  const node = setup();
  node.receive("b", alive("b"));
  const { ip, ...rest } = says("b", 2);
  const wide = Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, ...ip);
  const effects = node.receive("b", { type: "alive", announcement: { ...rest, ip: wide } });
  expect(told(effects)).toEqual([]);
  expect(node.core.member("b")).toMatchObject({ incarnation: 2, address: addressOf("b") });
});

test("a member without a port gets this node's port, as in memberlist", () => {
  const node = setup();
  const said = { ...says("b"), port: 0 };
  node.receive("b", { type: "alive", announcement: said });
  node.stream(pushPull({ announcement: { ...said, name: "c" }, state: "alive" }));
  for (const name of ["b", "c"]) expect(node.core.member(name)!.address).toEqual(addressOf("b"));
  const { ip } = says("far");
  const ask = { sequence: 3, target: "far", ip, port: 0, wantsNack: true, source: undefined };
  const effects = node.receive("b", { type: "indirect-ping", ...ask });
  const to = effects.flatMap((effect) => (effect.type === "send-packet" ? [effect.to] : []));
  expect(to).toEqual([addressOf("far")]);
});

test("the name of a dead member, or of one that left, can be taken over from another address", () => {
  for (const end of [dead("b", "c", 9), dead("b", "b", 9)]) {
    const node = setup();
    node.receive("b", alive("b", 9), alive("c"));
    node.receive("c", end);
    expect(told(node.receive("b", alive("b", 1, { at: "new-b" })))).toContain("join");
    expect(node.core.member("b")).toMatchObject({ state: "alive", incarnation: 1 });
  }
  const strict = setup({ nameReclaimMs: Infinity });
  strict.receive("b", alive("b", 9), alive("c"));
  strict.receive("c", dead("b", "c", 9));
  strict.receive("b", alive("b", 1, { at: "new-b" }));
  expect(strict.core.member("b")!.state).toBe("dead");
});

test("newcomers beyond the limit are ignored, unless a dead member can make room", () => {
  const node = setup({ membersMax: 3 });
  const names = () => node.core.members().map(({ name }) => name);
  node.receive("b", alive("b"), alive("c"), alive("d"));
  expect(names()).toEqual(["a", "b", "c"]);
  node.receive("b", dead("c", "b"), alive("d"));
  expect(new Set(names())).toEqual(new Set(["a", "b", "d"]));
  // Nothing is told of who is forgotten: else what waits to be told would have no limit.
  expect(sent(node.pass(400)).filter((line) => line.includes("dead c"))).toEqual([]);
});

test("dead members are forgotten after a timeout", () => {
  const node = setup({ deadRetentionMs: 10_000 });
  node.receive("b", alive("b"));
  node.receive("b", dead("b", "b"));
  node.pass(8000);
  expect(node.core.member("b")!.state).toBe("left");
  node.pass(10_000);
  expect(node.core.member("b")).toBeUndefined();
});

test("a member that rejoins through members that forgot it learns the incarnation to exceed", () => {
  const node = setup({ gossipToTheDeadMs: 2000 });
  node.receive("b", alive("b"), alive("c", 3), alive("d"));
  node.receive("b", dead("c", "c", 3));
  node.pass(1000);
  // Old gossip.
  expect(sent(node.receive("b", alive("c", 3)))).toEqual([]);
  node.pass(2000);
  expect(sent(node.receive("b", alive("c", 1)))).toEqual(["c < suspect c 3 by a"]);
  expect(told(node.receive("c", alive("c", 4)))).toEqual(["join"]);
});

test("an application can refuse single members or a whole cluster", () => {
  const node = setup(
    {},
    {
      hooks: {
        mayJoin: ({ name }) => name !== "bad",
        mayMerge: (members) => members.every(({ name }) => name !== "enemy"),
      },
    },
  );
  node.receive("b", alive("b"), alive("bad"));
  node.stream({ ...pushPull(held("alive", "c"), held("alive", "enemy")), isJoin: true });
  node.stream(pushPull(held("alive", "d"), held("alive", "bad")));
  expect(new Set(node.core.members().map(({ name }) => name))).toEqual(new Set(["a", "b", "d"]));
});

test("the hook that accepts a member does not get meta that is not fetched yet", () => {
  const seen: Uint8Array[] = [];
  const decide = ({ name, meta }: Member): boolean => name === "b" || seen.push(meta) > 0;
  const hooks = {
    mayJoin: decide,
    mayMerge: (members: readonly Member[]) => members.every(decide),
  };
  const node = setup({}, { hooks });
  const marker = announcedMeta(new Uint8Array(5000));
  node.receive("b", alive("b"), alive("c", 1, { meta: marker }), alive("d", 1, { meta: marker }));
  node.stream({ ...pushPull(held("alive", "c", 1, { meta: marker })), isJoin: true });
  expect(seen).toEqual([new Uint8Array(0), new Uint8Array(0), new Uint8Array(0)]);
});

test("support for extensions is learned later for a member first reported by another implementation", () => {
  const node = setup();
  const isKin = () =>
    node.core.requestExtension("b", { kind: 16, body: Uint8Array.of(1) }, node.now()) !== undefined;
  node.receive("go", alive("b", 3));
  expect(isKin()).toBe(false);
  expect(told(node.receive("b", alive("b", 3, { extensions: 1 })))).toEqual([]);
  expect(isKin()).toBe(true);
  node.receive("go", alive("b", 3));
  expect(isKin()).toBe(true);
});

test("a member with other meta at the same incarnation is suspected, so that it raises its incarnation", () => {
  const node = setup();
  node.receive("b", alive("b", 1, { meta: Uint8Array.of(1) }), alive("c"));
  expect(sent(node.receive("c", alive("b", 1, { meta: Uint8Array.of(1) })))).toEqual([]);
  const effects = node.receive("c", alive("b", 1, { meta: Uint8Array.of(2) }));
  expect(sent(effects)).toContain("b < suspect b 1 by a");
  expect(node.core.member("b")).toMatchObject({ state: "alive", meta: Uint8Array.of(1) });
});
