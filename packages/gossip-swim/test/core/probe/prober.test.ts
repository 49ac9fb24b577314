import { expect, test } from "vitest";
import type { SwimHooks } from "../../../src/index.ts";
import {
  ack,
  addressOf,
  alive,
  nameAt,
  ping,
  pingsTo,
  read,
  says,
  sent,
  setup,
  told,
} from "../one-core.ts";

const helpPing = (target: string, from: string, sequence: number, wantsNack = false) => {
  const { ip, port } = says(target);
  const source = ping(target, from).source;
  return { type: "indirect-ping", sequence, target, ip, port, wantsNack, source } as const;
};

test("a ping is answered to its source, unless it names another node", () => {
  const node = setup();
  expect(sent(node.receive("b", ping("a", "c")))[0]).toBe("c < ack");
  expect(sent(node.receive("b", { ...ping("a", "b"), source: undefined }))[0]).toBe("b < ack");
  expect(sent(node.receive("b", ping("", "b")))[0]).toBe("b < ack");
  expect(sent(node.receive("b", ping("old-name", "b")))).toEqual([]);
});

test("the ack tells a member that it is considered dead, so it can refute at once", () => {
  const node = setup();
  node.receive("b", alive("b", 3));
  node.receive("c", { type: "dead", name: "b", incarnation: 3, from: "c" });
  const lines = sent(node.receive("b", ping("a", "b")));
  expect(lines.slice(0, 2)).toEqual(["b < ack", "b < dead b 3 by a"]);
});

test("an accused member is probed at once, and gets the accusation first", () => {
  const node = setup();
  node.receive("b", alive("b"), alive("c"));
  const suspicion = { type: "suspect", name: "c", incarnation: 1, from: "b" } as const;
  const lines = sent(node.receive("b", suspicion));
  expect(lines.slice(0, 2)).toEqual(["c < suspect c 1 by a", "c < ping c"]);
});

test("a member has one probe at a time, and concurrent probes are limited", () => {
  const node = setup();
  const names = Array.from({ length: 70 }, (_, n) => `m${n}`);
  node.receive("m0", ...names.slice(0, 35).map((name) => alive(name)));
  node.receive("m0", ...names.slice(35).map((name) => alive(name)));
  const probe = (name: string): [begun: boolean, pings: number] => {
    let begun = false;
    const effects = node.run((core, now) => (begun = core.probeNow(name, now)));
    return [begun, pingsTo(name, effects).length];
  };
  expect(probe("m0")).toEqual([true, 1]);
  expect(probe("m0")).toEqual([true, 0]);
  expect(names.slice(1).map(probe)).toEqual([
    ...Array.from({ length: 63 }, () => [true, 1]),
    ...Array.from({ length: 6 }, () => [false, 0]),
  ]);
});

test("the result of a probe applies only to the probed incarnation", () => {
  const node = setup();
  node.receive("b", alive("b"));
  node.run((core, now) => core.probeNow("b", now));
  node.receive("b", alive("b", 2));
  expect(told(node.pass(1000))).not.toContain("suspect");
});

test("a stream is tried when a ping gets no ack; only the ack of that member counts", () => {
  for (const [offset, verdict] of [
    [0, "alive"],
    [1, "suspect"],
  ] as const) {
    const node = setup({ streamProbe: true });
    node.receive("b", alive("b"));
    node.run((core, now) => core.probeNow("b", now));
    const tried = node.pass(500).flatMap((effect) => {
      if (effect.type !== "open-stream" || effect.request.type !== "ping") return [];
      return [{ ...effect, ping: effect.request }];
    });
    expect(tried).toMatchObject([{ to: addressOf("b"), timeoutMs: 500, ping: { target: "b" } }]);
    const [{ streamId, ping: request }] = tried as [(typeof tried)[0]];
    const answer = ack((request.sequence + offset) % 2 ** 32);
    node.run((core, now) => core.handleStreamAnswer(streamId, answer, now));
    node.pass(500);
    expect(node.core.member("b")!.state).toBe(verdict);
  }
});

test("a stream that is opened late gets a timeout of 0, not a negative one", () => {
  const node = setup({ streamProbe: true, stallMs: Infinity });
  node.receive("b", alive("b"));
  node.run((core, now) => core.probeNow("b", now));
  node.jump(3000);
  const tried = node.pass(0).filter((effect) => effect.type === "open-stream");
  expect(tried).toMatchObject([{ to: addressOf("b"), timeoutMs: 0 }]);
});

test("a relay pings the address that it knows, and forwards one ack or sends a nack", () => {
  const node = setup();
  node.receive("b", alive("b"), alive("c"));
  const aimed = { ...helpPing("c", "b", 77), ip: says("victim").ip };
  const [sequence] = pingsTo("c", node.receive("b", aimed));
  const passed = node.receive("c", ack(sequence!)).find((effect) => effect.type === "send-packet")!;
  expect(nameAt(passed.to)).toBe("b");
  expect(read(passed.bytes)[0]).toEqual(ack(77));
  expect(sent(node.receive("c", ack(sequence!)))).toEqual([]);

  node.receive("b", helpPing("c", "b", 78, true), helpPing("c", "b", 79, false));
  const nacks = node
    .pass(400)
    .flatMap((effect) => (effect.type === "send-packet" ? read(effect.bytes) : []))
    .filter(({ type }) => type === "nack");
  expect(nacks).toEqual([{ type: "nack", sequence: 78 }]);
});

test("the number of pending indirect pings is limited", () => {
  const node = setup();
  node.receive("b", alive("b"), alive("c"));
  const relayed = Array.from(
    { length: 1025 },
    (_, n) => pingsTo("c", node.receive("b", helpPing("c", "b", n)))[0]!,
  );
  const isPassedOn = (sequence: number): boolean =>
    sent(node.receive("c", ack(sequence))).includes("b < ack");
  expect(isPassedOn(relayed[0]!)).toBe(false);
  expect(isPassedOn(relayed[1]!)).toBe(true);
});

test("silent relays worsen this node's health score; nacks do not, even late ones", () => {
  const health = (nacksAfterMs: number | undefined): number => {
    const node = setup({ indirectProbes: 2 });
    node.receive("b", alive("b"), alive("c"), alive("d"));
    node.run((core, now) => core.probeNow("b", now));
    const asked = node
      .pass(500)
      .flatMap((effect) =>
        effect.type === "send-packet"
          ? read(effect.bytes).flatMap((message) =>
              message.type === "indirect-ping" ? [message.sequence] : [],
            )
          : [],
      );
    expect(asked).toHaveLength(2);
    if (nacksAfterMs !== undefined) {
      node.pass(nacksAfterMs);
      for (const sequence of asked) node.receive("c", { type: "nack", sequence });
    }
    node.pass(1100 - (nacksAfterMs ?? 0));
    return node.core.counts().health;
  };
  expect(health(undefined)).toBeGreaterThanOrEqual(2);
  expect(health(100)).toBeLessThan(health(undefined));
  expect(health(600)).toBe(health(100));
});

test("after this node moved, pings ask for answers at its new address", () => {
  const node = setup();
  node.receive("b", alive("b"), alive("c"));
  node.run((core, now) => core.probeNow("b", now));
  node.run((core, now) => core.update({ address: addressOf("new-a") }, now));
  const effects = node.run((core, now) => core.probeNow("c", now));
  const pings = effects
    .flatMap((effect) => (effect.type === "send-packet" ? read(effect.bytes) : []))
    .filter(({ type }) => type === "ping");
  expect(pings).toMatchObject([{ target: "c", source: { ip: says("new-a").ip } }]);
});

test("acks carry the application's payload, and the prober gets the time of a direct ack", () => {
  const trips: unknown[] = [];
  const hooks: SwimHooks = {
    ackPayload: () => Uint8Array.of(7),
    onRoundTrip: (...trip) => trips.push(trip),
  };
  const node = setup({}, { hooks });
  const [packet] = node.receive("b", ping("a", "b"));
  const answer = packet?.type === "send-packet" ? read(packet.bytes)[0] : undefined;
  expect(answer).toEqual({ ...ack(5), payload: Uint8Array.of(7) });
  node.receive("b", alive("b"));
  for (const tookMs of [20, 501]) {
    const [sequence] = pingsTo(
      "b",
      node.run((core, now) => core.probeNow("b", now)),
    );
    node.jump(tookMs);
    node.receive("b", { ...ack(sequence!), payload: Uint8Array.of(8) });
  }
  expect(trips).toEqual([["b", 20, Uint8Array.of(8)]]);
});

test("a probe ends with its member, and does not accuse a member that reuses its slot", () => {
  const node = setup({ membersMax: 3, probeIntervalMs: 1e6, probeTimeoutMs: 500 });
  node.receive("c", alive("b"), alive("c"));
  node.run((core, now) => core.probeNow("b", now));
  node.receive("c", { type: "dead", name: "b", incarnation: 1, from: "c" });
  node.receive("c", alive("d"));
  expect(
    node.core
      .members()
      .map(({ name }) => name)
      .sort(),
  ).toEqual(["a", "c", "d"]);
  const [sequence] = pingsTo(
    "d",
    node.run((core, now) => core.probeNow("d", now)),
  );
  node.receive("d", ack(sequence!));
  expect(told(node.pass(1e6))).not.toContain("suspect");
});
