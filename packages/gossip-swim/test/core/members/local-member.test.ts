import { expect, test } from "vitest";
import { addressOf, alive, held, ping, pushPull, sent, setup, told } from "../one-core.ts";

test("a node refutes suspicion and death with a higher incarnation, and again after a stale accusation", () => {
  const node = setup();
  node.receive("b", alive("b"));
  const suspicion = { type: "suspect", name: "a", incarnation: 1, from: "b" } as const;
  expect(told(node.receive("b", suspicion))).toEqual(["accused"]);
  expect(node.core.member("a")).toMatchObject({ state: "alive", incarnation: 2 });
  expect(node.core.counts().health).toBe(1);
  node.receive("b", { type: "dead", name: "a", incarnation: 9, from: "b" });
  expect(node.core.member("a")!.incarnation).toBe(10);
  expect(sent(node.pass(300))).toContain("b < alive a 10");
  // Until nothing waits any more; then an old accusation shows that somebody did not hear.
  node.pass(5000);
  node.receive("b", { type: "suspect", name: "a", incarnation: 2, from: "b" });
  expect(node.core.member("a")!.incarnation).toBe(10);
  expect(sent(node.pass(300))).toContain("b < alive a 10");
});

test("a node ignores its own announcement, and refutes one with other meta or a higher incarnation", () => {
  const node = setup();
  node.receive("b", alive("b"));
  node.receive("b", alive("a", 1));
  expect(node.core.member("a")!.incarnation).toBe(1);
  node.receive("b", alive("a", 1, { meta: Uint8Array.of(1) }));
  expect(node.core.member("a")).toMatchObject({ incarnation: 2, meta: new Uint8Array(0) });
  node.receive("b", alive("a", 7));
  expect(node.core.member("a")!.incarnation).toBe(8);
});

test("a member that left sends no probes or announcements, also after a stall", () => {
  const node = setup();
  node.receive("b", alive("b"), alive("c"));
  const effects = node.run((core, now) => core.leave(now));
  node.run((core, now) => core.update({ meta: Uint8Array.of(1) }, now));
  effects.push(...node.pass(3000));
  node.jump(3000);
  effects.push(...node.pass(3000));
  expect(sent(effects).filter((line) => / < ping | < alive a /.test(line))).toEqual([]);
  expect(node.core.member("a")).toMatchObject({ state: "left", meta: new Uint8Array(0) });
});

test("new meta and a new address are announced; the meta is copied", () => {
  const node = setup();
  node.receive("b", alive("b"));
  // Its `slice` makes no copy.
  const meta = Buffer.of(1);
  node.run((core, now) => core.update({ meta, address: addressOf("new-a") }, now));
  meta[0] = 9;
  expect(node.core.member("a")).toMatchObject({
    meta: Uint8Array.of(1),
    address: addressOf("new-a"),
    incarnation: 2,
  });
  expect(sent(node.pass(300))).toContain("b < alive a 2");
});

test("a ping over a stream is answered if it names this node or no node", () => {
  const node = setup();
  expect(node.stream(ping("", "b"))).toMatchObject({ type: "ack", sequence: 5 });
  expect(node.stream(ping("a", "b"))).toMatchObject({ type: "ack", sequence: 5 });
  expect(node.stream(ping("old-name", "b"))).toBeUndefined();
});

test("a name conflict is reported, and refutations are rate-limited", () => {
  const node = setup();
  let incarnation = 10;
  const events: string[] = [];
  for (let turn = 0; turn < 100; turn += 1) {
    incarnation += 2;
    events.push(...told(node.receive("b", alive("a", incarnation, { at: "other" }))));
    node.pass(100);
  }
  const conflicts = events.filter((type) => type === "name-conflict").length;
  expect(conflicts).toBeGreaterThanOrEqual(9);
  expect(conflicts).toBeLessThanOrEqual(11);
});

test("a peer with this node's name is reported when it joins", () => {
  const node = setup();
  node.stream(pushPull(held("alive", "a")));
  expect(told(node.run(() => undefined))).toEqual([]);
  node.stream(pushPull(held("alive", "a", 1, { at: "other" })));
  expect(told(node.run(() => undefined))).toEqual(["name-conflict"]);
});

test("a member that left ignores refutations, and declares no member dead", () => {
  const node = setup();
  node.receive("b", alive("b"), alive("c"), alive("d"));
  node.receive("b", { type: "suspect", name: "c", incarnation: 1, from: "b" });
  const effects = node.run((core, now) => core.leave(now));
  effects.push(...node.pass(30_000));
  expect(told(effects)).toEqual(["leave-spread"]);
  expect(sent(effects).filter((line) => / < ping | < dead c /.test(line))).toEqual([]);
});

test("a refutation is sent with the ack to the accuser, even if the queue is long", () => {
  const node = setup();
  for (let n = 0; n < 200; n += 1) node.receive("b", alive(`one of many newcomers, ${n}`));
  const suspicion = { type: "suspect", name: "a", incarnation: 1, from: "b" } as const;
  expect(sent(node.receive("b", suspicion, ping("a", "b")))).toContain("b < alive a 2");
  node.pass(200);
  expect(sent(node.receive("b", suspicion, ping("a", "b")))).toContain("b < alive a 2");
});

test("a node starts with the given incarnation, so news of an earlier run needs no refutation", () => {
  const node = setup({}, { incarnation: 100 });
  node.receive("b", alive("b"));
  const left = { type: "dead", name: "a", incarnation: 99, from: "a" } as const;
  expect(told(node.receive("b", left))).toEqual([]);
  expect(sent(node.pass(300))).toContain("b < alive a 100");
  for (const incarnation of [0, 1.5, 2 ** 31 + 1]) {
    expect(() => setup({}, { incarnation })).toThrow("incarnation must be an integer from 1 to");
  }
});
