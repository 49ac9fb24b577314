import { createRandom } from "@waggle/simkit";
import { expect, test } from "vitest";
import { createSwim } from "../../src/index.ts";
import { streamsMax } from "../../src/limits.ts";
import {
  ack,
  addressOf,
  alive,
  answerPings,
  held,
  nameAt,
  ping,
  pingsTo,
  pushPull,
  read,
  sent,
  setup,
  told,
} from "./one-core.ts";

test("transcript: direct probe, indirect probe, suspect, failed", () => {
  const node = setup({ indirectProbes: 2, suspicionConfirmations: 0, lastPing: false });
  node.receive("b", alive("b"), alive("c"));
  // Let the rumours run out, with everybody answering.
  for (let turn = 0; turn < 40; turn += 1) answerPings(node, node.pass(100));
  expect(node.core.counts().queued).toBe(0);
  const direct = node.run((core, now) => core.probeNow("c", now));
  const indirect = node.pass(500);
  const verdict = node.pass(500);
  expect(sent(direct)).toEqual(["c < ping c"]);
  expect(sent(indirect).filter((line) => line.includes("indirect"))).toEqual([
    "b < indirect-ping c by a",
  ]);
  expect(told(verdict)).toContain("suspect");
  expect(sent(verdict.concat(node.pass(200)))).toContain("b < suspect c 1 by a");
  expect(told(node.pass(3000))).toContain("failed");
  expect(node.core.member("c")!.state).toBe("dead");
});

test("a late, repeated or wrongly numbered ack changes nothing; a timely one ends the probe", () => {
  const node = setup();
  node.receive("b", alive("b"));
  const probe = node.run((core, now) => core.probeNow("b", now));
  const [sequence] = pingsTo("b", probe);
  node.receive("b", ack((sequence! + 7) % 2 ** 32));
  node.pass(400);
  node.receive("b", ack(sequence!));
  node.receive("b", ack(sequence!));
  node.pass(550);
  expect(node.core.member("b")!.state).toBe("alive");
});

test("cancelled timers are ignored", () => {
  const node = setup();
  node.receive("b", alive("b"), alive("c"));
  node.run((core, now) => core.probeNow("b", now));
  node.receive("b", { type: "suspect", name: "c", incarnation: 1, from: "b" });
  const old = node.timers.map(({ timer }) => timer);
  node.receive("c", alive("c", 2));
  for (let turn = 0; turn < 200; turn += 1) answerPings(node, node.pass(100));
  // Now each of them could do harm: c is suspected anew.
  node.receive("b", { type: "suspect", name: "c", incarnation: 2, from: "b" });
  const again = old.map((timer) => ({ ...timer, dueMs: node.now() }));
  const effects = again.flatMap((timer) => node.run((core, now) => core.handleTimer(timer, now)));
  expect(new Set(old.map(({ kind }) => kind))).toContain("suspicion");
  expect(effects).toEqual([]);
});

test("a node without peers does not wake up to gossip", () => {
  const node = setup();
  const rounds = (): number => node.timers.filter(({ timer }) => timer.kind === "gossip").length;
  expect(rounds()).toBe(0);
  node.receive("b", alive("b"));
  expect(rounds()).toBe(1);
});

test("a restarted member learns its old incarnation from the exchange and is alive again", () => {
  // The new life of a hears that a was alive at 7, or dead at 7, or left at 7.
  for (const state of ["alive", "dead", "left"] as const) {
    const node = setup();
    let ids: number[] = [];
    node.run((core, now) => (ids = core.join([addressOf("b")], now)));
    const answer = pushPull(held("alive", "b"), held(state, "a", 7, { meta: Uint8Array.of(1) }));
    node.run((core, now) => expect(core.handleStreamAnswer(ids[0]!, answer, now)).toBe(true));
    expect(node.core.member("a")).toMatchObject({ state: "alive", incarnation: 8 });
  }
});

test("an exchange with itself and an unrequested answer are ignored", () => {
  const node = setup();
  let ids: number[] = [];
  node.run((core, now) => (ids = core.join([addressOf("a"), addressOf("alias")], now)));
  expect(ids).toHaveLength(1);
  const answer = pushPull(held("alive", "a", 1, { extensions: 1 }));
  expect(node.core.handleStreamAnswer(ids[0]!, answer, 0)).toBe(false);
  expect(node.core.handleStreamAnswer(ids[0]!, answer, 0)).toBe(false);
});

test("accepts a state from another implementation that lists this node first", () => {
  const node = setup();
  let ids: number[] = [];
  node.run((core, now) => (ids = core.join([addressOf("b")], now)));
  const answer = pushPull(held("alive", "a"), held("alive", "b"));
  expect(node.core.handleStreamAnswer(ids[0]!, answer, 0)).toBe(true);
});

test("after a stall, running probes raise no suspicion, and suspicions are extended", () => {
  const node = setup({ suspicionConfirmations: 0, lastPing: false });
  node.receive("b", alive("b"), alive("c"), alive("d"));
  node.run((core, now) => core.probeNow("b", now));
  node.receive("c", { type: "suspect", name: "c", incarnation: 1, from: "d" });
  node.jump(2900);
  const effects = node.pass(10);
  expect(told(effects)).toContain("stalled");
  node.pass(400);
  // b's probe would be long overdue and c's three seconds over.
  expect(node.core.member("b")!.state).toBe("alive");
  expect(node.core.member("c")!.state).toBe("suspect");
  expect(node.core.explain("c")!.startedMs).toBe(0);
  expect(node.core.counts()).toMatchObject({ stalls: 1, health: 1 });
  node.receive("c", alive("c", 2));
  expect(node.core.member("c")!.state).toBe("alive");
});

test("a leave reaches the others, and old gossip does not bring the node back", () => {
  const node = setup();
  node.receive("b", alive("b"), alive("c"));
  const effects = node.run((core, now) => core.leave(now)).concat(node.pass(1000));
  expect(sent(effects).filter((line) => line.includes("dead a")).length).toBeGreaterThan(1);
  expect(told(effects).filter((type) => type === "leave-spread")).toHaveLength(1);
  node.receive("b", { type: "suspect", name: "a", incarnation: 1, from: "b" });
  expect(node.core.member("a")!.state).toBe("left");
  expect(node.core.probeNow("b", node.now())).toBe(false);
  expect(sent(node.receive("b", ping("a", "b")))).toContain("b < ack");
});

test("packets stay within their limit with any amount of gossip", () => {
  const node = setup();
  const meta = new Uint8Array(512);
  for (let n = 0; n < 50; n += 1) node.receive("b", alive(`${"x".repeat(120)}${n}`, 1, { meta }));
  node.run((core, now) => core.broadcast(new Uint8Array(1024), {}, now));
  for (const effect of node.pass(3000)) {
    if (effect.type === "send-packet") expect(effect.bytes.length).toBeLessThanOrEqual(1400);
  }
});

test("application messages are spread with rumours, and a newer one replaces an older one", () => {
  const node = setup();
  node.receive("b", alive("b"), alive("c"));
  node.run((core, now) => {
    core.broadcast(Uint8Array.of(1), { key: "key" }, now);
    core.broadcast(Uint8Array.of(2), { key: "key" }, now);
    core.broadcast(Uint8Array.of(3), {}, now);
  });
  const payloads = node
    .pass(1000)
    .flatMap((effect) => (effect.type === "send-packet" ? read(effect.bytes) : []))
    .flatMap((message) => (message.type === "user" ? [message.payload[0]] : []));
  expect(new Set(payloads)).toEqual(new Set([2, 3]));
  expect(told(node.receive("b", { type: "user", payload: Uint8Array.of(9) }))).toEqual([
    "user-message",
  ]);
});

test("a large application message is sent even when many membership rumours wait", () => {
  const node = setup();
  for (let n = 0; n < 200; n += 1) node.receive("b", alive(`one of many newcomers, ${n}`));
  node.run((core, now) => core.broadcast(new Uint8Array(1000), {}, now));
  const lines = sent(node.pass(1000));
  expect(lines.filter((line) => line.endsWith("< user")).length).toBeGreaterThan(2);
  expect(node.core.counts().queued).toBeGreaterThan(100);
});

test("a message under a key is reported once it was sent often enough", () => {
  const node = setup();
  node.receive("b", alive("b"));
  node.run((core, now) => {
    core.broadcast(Uint8Array.of(1), { key: "key" }, now);
    core.broadcast(Uint8Array.of(2), {}, now);
  });
  const effects = node.pass(3000);
  const spread = effects.findIndex((effect) => told([effect]).includes("message-spread"));
  const before = sent(effects.slice(0, spread)).filter((line) => line === "b < user");
  // Four times for two members, each time both.
  expect(before).toHaveLength(8);
  expect(effects[spread]).toEqual({
    type: "notify",
    event: { type: "message-spread", key: "key" },
  });
  expect(told(effects).filter((type) => type === "message-spread")).toHaveLength(1);
});

test("meta is copied at the start", () => {
  const meta = Buffer.of(1);
  const core = createSwim({ name: "a", address: addressOf("a"), random: createRandom(1), meta });
  meta[0] = 9;
  expect(core.member("a")!.meta).toEqual(Uint8Array.of(1));
});

test("a message to one member goes in a packet, or over a stream", () => {
  const node = setup();
  node.receive("b", alive("b"));
  const payload = Uint8Array.of(7);
  const packet = node.run((core, nowMs) => core.sendTo("b", payload, { reliable: false, nowMs }));
  expect(sent(packet)[0]).toBe("b < user");
  const [stream] = node
    .run((core, nowMs) => core.sendTo("b", payload, { reliable: true, nowMs }))
    .flatMap((effect) => (effect.type === "open-stream" ? [effect] : []));
  expect(nameAt(stream!.to)).toBe("b");
  expect(stream!.request).toEqual({ type: "user", payload });
  expect(node.core.sendTo("nobody", payload, { reliable: true, nowMs: 0 })).toBe(false);
});

test("a message over a stream is refused when too many are open, not lost", () => {
  const node = setup();
  node.receive("b", alive("b"));
  const payload = Uint8Array.of(7);
  const send = () => node.core.sendTo("b", payload, { reliable: true, nowMs: node.now() });
  const isSent = Array.from({ length: streamsMax + 1 }, send);
  expect(isSent.indexOf(false)).toBe(streamsMax);
});

test("options are checked at once", () => {
  const base = { name: "a", address: addressOf("a"), random: createRandom(1) };
  const bad = [
    { name: "" },
    { name: "x".repeat(129) },
    { address: { host: "a.host.name", port: 1 } },
    { address: { host: "10.0.0.1", port: 0 } },
    { meta: new Uint8Array(1024 * 1024 + 1) },
    { meta: new Uint8Array(8192), config: { streamBytesMax: 8192 } },
    { config: { leaveTimeoutMs: Infinity } },
    { config: { probeTimeoutMs: 1000 } },
    { config: { packetBytesMax: 1401 } },
    { config: { membersMax: 1 } },
    { config: { stallMs: Number.NaN } },
    { config: { lateNacksMs: Infinity } },
    { applicationVersions: [0, 0, 256] as const },
  ];
  for (const wrong of bad) {
    expect(() => createSwim({ ...base, ...wrong })).toThrow(
      expect.objectContaining({ name: "SwimError", code: "invalid-argument" }) as Error,
    );
  }
  for (const profile of ["local", "lan", "wan", "memberlist"] as const) {
    createSwim({ ...base, profile });
  }
});

test("a stall is measured by the delay of timers, even if queued packets are handled first", () => {
  const node = setup({ suspicionConfirmations: 0 });
  node.receive("b", alive("b"), alive("c"));
  node.pass(100);
  node.receive("b", { type: "suspect", name: "c", incarnation: 1, from: "b" });
  node.jump(5000);
  node.receive("b", ping("a", "b"));
  const events = node.pass(0).flatMap((effect) => (effect.type === "notify" ? [effect.event] : []));
  expect(events).toEqual([{ type: "stalled", lateMs: expect.closeTo(5000, -3) as number }]);
  // Its refutation may have gone unheard, so it gets its time anew, and not more than that.
  node.pass(2000);
  expect(node.core.member("c")!.state).toBe("suspect");
  node.pass(4000);
  expect(node.core.member("c")!.state).toBe("dead");
});
