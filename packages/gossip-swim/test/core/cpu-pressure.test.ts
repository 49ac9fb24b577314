import { expect, test } from "vitest";
import { SLOW } from "../../src/core/cpu-pressure.ts";
import type { Effect } from "../../src/index.ts";
import { ack, alive, answerPings, pingsTo, read, says, sent, setup } from "./one-core.ts";

test("a timeout that fires late waits for the ack in the socket", () => {
  const node = setup({ probeIntervalMs: 60_000 });
  node.receive("b", alive("b"), alive("c"));
  const [sequence = 0] = pingsTo(
    "b",
    node.run((core, now) => core.probeNow("b", now)),
  );
  node.pass(450);
  node.jump(300);
  const effects = [...node.pass(0), ...node.receive("b", ack(sequence)), ...node.pass(400)];
  expect(sent(effects).filter((line) => line.includes("indirect-ping"))).toEqual([]);
});

test("one stall slows nothing down, but repeated stalls do, until they end", () => {
  const node = setup();
  const stall = (): number | undefined => {
    node.jump(2_000);
    node.pass(0);
    return node.core.counts().slowdown;
  };
  expect([stall(), stall()]).toEqual([1, 2]);
  expect(node.core.member("a")?.isSlow).toBe(true);
  node.pass(40_000);
  expect(node.core.counts().slowdown).toBe(1);
  expect(node.core.member("a")?.isSlow).toBeUndefined();
});

test("the slowdown multiplies the longer probe interval of a large cluster", () => {
  const pingsWith = (lateMs: number): number => {
    const node = setup({ rareProbesFrom: 2, neighbourProbe: false });
    for (let at = 0; at < 130; at += 1) node.receive("b", alive(`m${at}`));
    let pings = 0;
    for (let passedMs = 0; passedMs < 300_000; passedMs += 100 + lateMs) {
      node.jump(lateMs);
      const effects = node.pass(100);
      answerPings(node, effects);
      pings += sent(effects).filter((line) => line.includes("< ping")).length;
    }
    return pings;
  };
  expect(pingsWith(600)).toBeLessThan(0.75 * pingsWith(0));
});

test("a node opens no stream while acks show that its view is shared", () => {
  const node = setup();
  node.receive("b", alive("b", 1, { extensions: 1 }));
  const ping = { type: "ping", sequence: 1, target: "a", source: says("b") } as const;
  const [own] = node
    .receive("b", ping)
    .flatMap((effect) => (effect.type === "send-packet" ? read(effect.bytes) : []));
  const streamsWith = (payload: Uint8Array): number => {
    const effects: Effect[] = [];
    for (let passedMs = 0; passedMs < 60_000; passedMs += 100) {
      const some = node.pass(100);
      for (const sequence of pingsTo("b", some)) node.receive("b", { ...ack(sequence), payload });
      effects.push(...some);
    }
    return effects.filter(({ type }) => type === "open-stream").length;
  };
  const payload = own?.type === "ack" ? own.payload : new Uint8Array(0);
  expect(streamsWith(payload)).toBe(0);
  expect(streamsWith(payload.map((byte) => byte ^ 1))).toBeGreaterThanOrEqual(3);
});

test("at rest, most rounds probe only the successor", () => {
  const node = setup({ neighbourProbe: true, restingProbeRounds: 5 });
  node.receive("b", ...["b", "c", "d", "e", "f"].map((name) => alive(name)));
  let pings = 0;
  for (let passedMs = 0; passedMs < 25_000; passedMs += 100) {
    const effects = node.pass(100);
    answerPings(node, effects);
    pings += sent(effects).filter((line) => line.includes("< ping")).length;
  }
  // Of the five members in turn, one is the successor.
  expect(pings).toBe(25 + 4);
});

test("in a large cluster, joins and slow members cause few rounds of gossip, and delay no other news", () => {
  const node = setup({ joinGossipRounds: 8, gossipFanout: 1, probeIntervalMs: 600_000 });
  for (let at = 0; at < 40; at += 1) node.receive("b", alive(`m${at}`));
  node.pass(60_000);
  const roundsIn = (ms: number, name: string): number =>
    sent(node.pass(ms)).filter((line) => line.includes(`alive ${name} `)).length;
  node.receive("b", alive("new"));
  expect(roundsIn(3_200, "new")).toBe(2);
  node.receive("b", alive("m2", 2, { extensions: SLOW }));
  expect(roundsIn(3_200, "m2")).toBe(2);
  node.receive("b", alive("m1", 2));
  expect(roundsIn(600, "m1")).toBe(3);
});

test("most state exchanges wait while joins spread", () => {
  const streamsWith = (joinGossipRounds: number): number => {
    const node = setup({ joinGossipRounds, syncIntervalMs: 1_000, probeIntervalMs: 600_000 });
    for (let at = 0; at < 40; at += 1) node.receive("b", alive(`m${at}`, 1, { extensions: 1 }));
    let streams = 0;
    for (let at = 0; at < 100; at += 1) {
      node.receive("b", alive(`new${at}`, 1, { extensions: 1 }));
      const effects = node.pass(1_000);
      for (const effect of effects) {
        if (effect.type !== "open-stream") continue;
        streams += 1;
        node.run((core, now) => core.handleStreamFailure(effect.streamId, now));
      }
    }
    return streams;
  };
  const patient = streamsWith(8);
  expect(patient).toBeGreaterThan(0);
  expect(patient).toBeLessThan(streamsWith(1) / 2);
});
