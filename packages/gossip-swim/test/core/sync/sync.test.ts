import { expect, test } from "vitest";
import type { Effect, StreamMessage } from "../../../src/index.ts";
import { encodeStream } from "../../../src/codec/stream/encode-stream.ts";
import { addressOf, alive, held, nameAt, pushPull, says, setup } from "../one-core.ts";

type Node = ReturnType<typeof setup>;

const streams = (effects: readonly Effect[]) =>
  effects.flatMap((effect) => (effect.type === "open-stream" ? [effect] : []));

const quiet = { probeIntervalMs: 1e6, reconnectIntervalMs: Infinity, syncIntervalMs: 1000 };

test("states are exchanged periodically with an alive member", () => {
  const node = setup(quiet);
  node.receive("b", alive("b"), alive("c"));
  node.receive("b", { type: "dead", name: "c", incarnation: 1, from: "b" });
  const asked = streams(node.pass(10_000));
  expect(new Set(asked.map(({ to }) => nameAt(to)))).toEqual(new Set(["b"]));
  expect(asked.length).toBeGreaterThanOrEqual(8);
  for (const { request } of asked) expect(request.type).toBe("push-pull");
});

test("full state exchanges become rarer as the cluster grows", () => {
  const exchanges = (members: number): number => {
    const known = Array.from({ length: members - 1 }, (_, n) => says(`m${n}`));
    const node = setup(quiet, { known });
    let count = 0;
    for (let turn = 0; turn < 400; turn += 1) {
      for (const { streamId } of streams(node.pass(1000))) {
        count += 1;
        node.run((core, now) => core.handleStreamFailure(streamId, now));
      }
    }
    return count;
  };
  // memberlist's factor: 1 up to 32 members, then one more, and one more with each doubling.
  const [few, many] = [exchanges(32), exchanges(256)];
  expect(few).toBeGreaterThan(370);
  expect(few / many).toBeGreaterThan(3);
  expect(few / many).toBeLessThan(5.5);
});

test("invalid members in a peer's additions are counted, and the others are accepted", () => {
  const node = setup();
  const push = (body: Uint8Array) => node.stream({ type: "extension", kind: 3, body });
  const state = pushPull(held("alive", "b"), held("alive", "x".repeat(129)));
  expect(push(encodeStream(state, { compress: false }))).toBeDefined();
  expect(push(Uint8Array.of(99))).toBeUndefined();
  expect(push(encodeStream(state, { compress: false }).subarray(0, 20))).toBeUndefined();
  expect(node.core.members().map(({ name }) => name)).toEqual(["a", "b"]);
  expect(node.core.counts().malformed).toBe(3);
});

/**
 * Lets one node compare itself with another, and passes on all that they say; returns the messages.
 */
function compare(node: Node, other: Node): readonly StreamMessage[] {
  const said: StreamMessage[] = [];
  let open = streams(node.pass(1200)).slice(0, 1);
  while (open.length > 0) {
    const [{ streamId, request }] = open as [(typeof open)[0]];
    const answer = other.stream(request)!;
    said.push(request, answer);
    open = streams(node.run((core, now) => core.handleStreamAnswer(streamId, answer, now)));
  }
  return said;
}

test("two nodes of this package compare digests, and exchange only the parts that differ", () => {
  const everybody = Array.from({ length: 300 }, (_, n) => says(`m${n}`));
  const known = [...everybody, says("peer", 1, { extensions: 1 })];
  const [node, other] = [setup(quiet, { known }), setup(quiet, { known })];
  // Both are called a; the peer that is asked is played by the other.
  for (const { name } of everybody) {
    node.receive("x", { type: "dead", name, incarnation: 1, from: name });
    other.receive("x", { type: "dead", name, incarnation: 1, from: name });
  }
  const equal = compare(node, other);
  expect(equal.map(({ type }) => type)).toEqual(["extension", "extension"]);
  expect(equal[1]).toMatchObject({ body: new Uint8Array(0) });

  node.receive("x", alive("only-here", 3, { extensions: 1 }));
  other.receive("x", alive("only-there", 4, { extensions: 1 }));
  const different = compare(node, other);
  expect(different).toHaveLength(4);
  for (const { core } of [node, other]) {
    expect(core.member("only-here")!.incarnation).toBe(3);
    expect(core.member("only-there")!.incarnation).toBe(4);
  }
  expect(compare(node, other)).toHaveLength(2);
});

test("a state too large for a stream is sent in part, itself first", () => {
  const node = setup({ streamBytesMax: 16_384 });
  for (let n = 0; n < 300; n += 1) node.receive("b", alive(`member-${n}`));
  const answer = node.stream(pushPull(held("alive", "b")));
  const entries = answer?.type === "push-pull" ? answer.entries : [];
  expect(entries[0]!.announcement.name).toBe("a");
  expect(entries.length).toBeGreaterThan(50);
  expect(entries.length).toBeLessThan(300);
});

test("the application's state is exchanged with the members", () => {
  const merged: [Uint8Array, boolean][] = [];
  const node = setup(
    {},
    {
      hooks: {
        userState: (isJoin) => Uint8Array.of(Number(isJoin)),
        mergeUserState: (state, isJoin) => merged.push([state, isJoin]),
      },
    },
  );
  const answer = node.stream({ ...pushPull(), isJoin: true, userState: Uint8Array.of(9) });
  expect(answer).toMatchObject({ isJoin: true, userState: Uint8Array.of(1) });
  expect(merged).toEqual([[Uint8Array.of(9), true]]);
});

test("the application's state is also exchanged between nodes of this package", () => {
  const known = [says("b", 1, { extensions: 1 })];
  const node = setup(quiet, { known, hooks: { userState: () => Uint8Array.of(7) } });
  const [exchange] = streams(node.pass(1200));
  expect(exchange!.request).toMatchObject({ type: "push-pull", userState: Uint8Array.of(7) });
});

test.each([
  { members: 5, knows: [], passedOn: 5 },
  { members: 100, knows: [], passedOn: 0 },
  { members: 100, knows: [says("b")], passedOn: 100 },
])("a node that knows $knows.length and joins $members members passes on $passedOn", (given) => {
  const node = setup(quiet, { known: given.knows });
  const entries = Array.from({ length: given.members }, (_, n) => held("alive", `m${n}`));
  const [join] = streams(node.run((core, now) => core.join([addressOf("m0")], now)));
  node.run((core, now) => core.handleStreamAnswer(join!.streamId, pushPull(...entries), now));
  expect(node.core.members()).toHaveLength(1 + given.knows.length + given.members);
  // Its own announcement is the one more.
  expect(node.core.counts().queued).toBe(given.passedOn + 1);
});

test.each([
  { knows: 3, spreads: false },
  { knows: 100, spreads: true },
])("a node that knows $knows of 200 members spreads the others: $spreads", ({ knows, spreads }) => {
  const members = Array.from({ length: 200 }, (_, at) => `m${at}`);
  const known = members.slice(0, knows).map((name) => says(name));
  const node = setup(quiet, { known });
  node.stream(pushPull(...members.map((name) => held("alive", name))));
  expect(node.core.counts().members.alive).toBe(201);
  // Its own announcement is queued in any case.
  expect(node.core.counts().queued).toBe(spreads ? 1 + 200 - knows : 1);
});
