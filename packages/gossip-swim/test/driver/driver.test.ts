import { afterEach, expect, test } from "vitest";
import { isSwimError, type MemberEvent } from "../../src/index.ts";
import type { Metrics, SwimDriver } from "../../src/driver/index.ts";
import { createMemoryNetwork } from "./memory-network.ts";

let network = createMemoryNetwork();
afterEach(() => {
  network.stopAll();
  network = createMemoryNetwork();
});

async function startThree(): Promise<Record<"a" | "b" | "c", SwimDriver>> {
  const drivers = { a: network.add("a"), b: network.add("b"), c: network.add("c") };
  for (const driver of Object.values(drivers)) driver.start();
  const joins = [
    drivers.b.join([network.addressOf("a")]),
    drivers.c.join([network.addressOf("a")]),
  ];
  await network.advance(2000);
  expect(await Promise.all(joins)).toEqual([1, 1]);
  return drivers;
}

const codeOf = async (promise: Promise<unknown>): Promise<string> => {
  try {
    await promise;
    return "resolved";
  } catch (error) {
    return isSwimError(error) ? error.code : String(error);
  }
};

const statesAt = (driver: SwimDriver) =>
  Object.fromEntries(driver.members().map(({ name, state }) => [name, state]));

test("three drivers find each other through one address", async () => {
  const { a, b, c } = await startThree();
  for (const driver of [a, b, c]) {
    expect(statesAt(driver)).toEqual({ a: "alive", b: "alive", c: "alive" });
  }
  expect(a.members()[0]!.name).toBe("a");
  expect(b.member("c")!.address).toEqual(network.addressOf("c"));
});

test("join counts the members that answered, skips itself, and fails if none did", async () => {
  const { b } = await startThree();
  const two = b.join([network.addressOf("a"), network.addressOf("b"), network.addressOf("nobody")]);
  await network.settle();
  expect(await two).toBe(1);
  const none = codeOf(b.join([network.addressOf("nobody")]));
  await network.settle();
  expect(await none).toBe("no-peers");
  expect(await codeOf(b.join([network.addressOf("b")]))).toBe("no-peers");
  expect(await codeOf(b.join([{ host: "127.0.0.1", port: 0 }]))).toBe("invalid-argument");
});

test("an application may refuse the cluster that it joins", async () => {
  await startThree();
  const picky = network.add("picky", { hooks: { mayMerge: (members) => members.length < 3 } });
  picky.start();
  const join = picky.join([network.addressOf("a")]);
  const outcome = expect(join).rejects.toThrow("the application refuses it");
  await network.settle();
  await outcome;
  expect(statesAt(picky)).toEqual({ picky: "alive" });
});

test("join ends when its signal aborts", async () => {
  const { b } = await startThree();
  network.silence("a");
  const abort = new AbortController();
  const join = codeOf(b.join([network.addressOf("a")], { signal: abort.signal }));
  abort.abort();
  expect(await join).toBe("aborted");
});

test("a silent member becomes suspect, then dead; probeNow makes it quick", async () => {
  const { a, b } = await startThree();
  const events: string[] = [];
  a.subscribe(({ type, member }) => events.push(`${type} ${member.name}`));
  network.silence("c");
  expect(a.probeNow("c")).toBe(true);
  expect(a.probeNow("nobody")).toBe(false);
  await network.advance(1100);
  expect(statesAt(a)).toMatchObject({ c: "suspect" });
  await network.advance(4000);
  expect(statesAt(a)).toMatchObject({ c: "dead" });
  expect(statesAt(b)).toMatchObject({ c: "dead" });
  expect(events).toEqual(["suspect c", "failed c"]);
  expect(a.probeNow("c")).toBe(false);
});

test("members that receive no packets are pinged over streams, and stay alive", async () => {
  const noPackets = { datagrams: { send: () => undefined } };
  const [a, b] = [network.add("a", noPackets), network.add("b", noPackets)];
  const events: string[] = [];
  for (const driver of [a, b]) {
    driver.subscribe(({ type }) => events.push(type));
    driver.start();
  }
  const join = b.join([network.addressOf("a")]);
  await network.advance(20_000);
  expect(await join).toBe(1);
  expect(events).toEqual(["join", "join"]);
});

test("meta reaches the others", async () => {
  const { a, b } = await startThree();
  const seen: MemberEvent[] = [];
  b.subscribe((event) => seen.push(event));
  a.update({ meta: Uint8Array.of(1, 2, 3) });
  await network.advance(1000);
  expect(seen.map(({ type }) => type)).toEqual(["update"]);
  expect(b.member("a")!.meta).toEqual(Uint8Array.of(1, 2, 3));
  expect(() => a.update({ meta: new Uint8Array(1024 * 1024 + 1) })).toThrow("meta exceeds");
});

test("leave waits until the leave message is spread; the others then list the member as left", async () => {
  const { a, b, c } = await startThree();
  let isDone = false;
  const leaving = c.leave().then(() => (isDone = true));
  await network.advance(1000);
  expect(isDone).toBe(true);
  await leaving;
  expect([a.status(), c.status()]).toEqual(["running", "left"]);
  c.stop();
  expect(c.status()).toBe("stopped");
  expect(statesAt(a)).toMatchObject({ c: "left" });
  expect(statesAt(b)).toMatchObject({ c: "left" });
  expect(await codeOf(c.leave())).toBe("not-running");
});

test("leave is immediate for a single member; otherwise it ends at its timeout or signal", async () => {
  const alone = network.add("alone");
  alone.start();
  expect(await codeOf(alone.leave())).toBe("resolved");
  const { b } = await startThree();
  // More often than a round or two can say it.
  const config = { leaveTimeoutMs: 1, retransmitMultiplier: 16, retransmitMargin: Infinity };
  const hasty = network.add("hasty", { config });
  hasty.start();
  const join = hasty.join([network.addressOf("a")]);
  await network.settle();
  await join;
  const leaving = hasty.leave();
  await network.advance(1);
  await leaving;
  expect(hasty.counts().queued).toBeGreaterThan(0);
  expect(await codeOf(b.leave({ signal: AbortSignal.abort() }))).toBe("aborted");
});

test("the driver suspects no member after its own stall", async () => {
  const stalls: string[] = [];
  const a = network.add("a", { onCoreEvent: ({ type }) => stalls.push(type) });
  const b = network.add("b");
  a.start();
  b.start();
  const join = b.join([network.addressOf("a")]);
  await network.advance(1500);
  await join;
  const events: string[] = [];
  a.subscribe(({ type }) => events.push(type));
  expect(a.probeNow("b")).toBe(true);
  // The ack is on its way, but the clock jumps before it is read, and the timers come first.
  network.freeze(3000);
  await network.advance(3000);
  expect(stalls).toContain("stalled");
  expect(events).toEqual([]);
  expect(a.counts().stalls).toBe(1);
});

test("a listener may throw, and may call the driver", async () => {
  const errors: unknown[] = [];
  const a = network.add("a", { onListenerError: (error) => errors.push(error) });
  const b = network.add("b");
  const seen: string[] = [];
  a.subscribe(() => {
    throw new Error("boom");
  });
  const unsubscribe = a.subscribe(({ member }) => {
    seen.push(member.name);
    a.probeNow(member.name);
  });
  a.start();
  b.start();
  const join = b.join([network.addressOf("a")]);
  await network.settle();
  await join;
  expect(errors).toHaveLength(1);
  expect(seen).toEqual(["b"]);
  unsubscribe();
});

test("a listener that subscribes again during an event gets each event once", async () => {
  const [a, b] = [network.add("a"), network.add("b")];
  let heard = 0;
  let end = (): void => undefined;
  const listen = (): void => {
    heard += 1;
    end();
    if (heard < 10) end = a.subscribe(listen);
  };
  end = a.subscribe(listen);
  a.start();
  b.start();
  const join = b.join([network.addressOf("a")]);
  await network.settle();
  await join;
  expect(heard).toBe(1);
});

test("errors of metrics and request handlers do not stop the driver", async () => {
  const errors: unknown[] = [];
  const fail = (): never => {
    throw new Error("boom");
  };
  const metrics: Metrics = {
    counter: (name) => ({ add: name === "swim_join_total" ? fail : () => undefined }),
    gauge: () => undefined,
    histogram: () => ({ observe: fail }),
  };
  const a = network.add("a", { metrics, onListenerError: (error) => errors.push(error) });
  const b = network.add("b");
  a.serve(16, fail);
  a.start();
  b.start();
  const join = codeOf(b.join([network.addressOf("a")]));
  await network.settle();
  expect(await join).toBe("resolved");
  expect(errors).toHaveLength(1);
  const request = b.request("a", 16, Uint8Array.of(1));
  await network.settle();
  expect(await request).toBeUndefined();
  expect(errors).toHaveLength(2);
});

test("a hook that throws counts as a refusal, and does not stop the driver", async () => {
  await startThree();
  const errors: unknown[] = [];
  const fail = (): never => {
    throw new Error("boom");
  };
  const onListenerError = (error: unknown): void => void errors.push(error);
  const broken = { mayJoin: fail, mayMerge: fail, userState: fail, mergeUserState: fail };
  const d = network.add("d", { hooks: broken, onListenerError });
  d.start();
  const join = codeOf(d.join([network.addressOf("a")]));
  await network.advance(1000);
  expect(await join).toBe("no-peers");
  expect(statesAt(d)).toEqual({ d: "alive" });
  expect(errors.length).toBeGreaterThan(1);
});

test("a kind of request has one handler, which others cannot remove", async () => {
  const { a, b } = await startThree();
  const end = a.serve(255, () => Uint8Array.of(1));
  expect(() => a.serve(255, () => undefined)).toThrow("already have a handler");
  for (const kind of [4, 256, 16.5]) {
    expect(() => a.serve(kind, () => undefined)).toThrow("kind must be 16 to 255");
    expect(await codeOf(b.request("a", kind, Uint8Array.of(1)))).toBe("invalid-argument");
  }
  end();
  a.serve(255, () => Uint8Array.of(2));
  end();
  const request = b.request("a", 255, Uint8Array.of(1));
  await network.settle();
  expect(await request).toEqual(Uint8Array.of(2));
});

test("stop ends every timer and stream; later input is ignored or refused", async () => {
  const { a, b, c } = await startThree();
  for (const driver of [a, b, c]) driver.stop();
  a.stop();
  expect(network.timersPending()).toBe(0);
  a.handleDatagram(network.addressOf("b"), Uint8Array.of(1));
  expect(a.probeNow("b")).toBe(false);
  expect(await codeOf(a.join([network.addressOf("b")]))).toBe("not-running");
  expect(() => a.start()).toThrow("already started");
});

test("stop settles all pending calls", async () => {
  const { a } = await startThree();
  network.silence("b");
  const request = a.request("b", 16, Uint8Array.of(1));
  const join = codeOf(a.join([network.addressOf("b")]));
  await network.settle();
  a.stop();
  expect(await request).toBeUndefined();
  expect(await join).toBe("not-running");
});

test("garbage is counted and changes nothing", async () => {
  const { a } = await startThree();
  const before = a.members();
  a.handleDatagram(network.addressOf("b"), Uint8Array.of(99, 1, 0, 1, 99));
  a.handleDatagram(network.addressOf("b"), new Uint8Array(0));
  expect(a.counts().malformed).toBe(2);
  expect(a.members()).toEqual(before);
});
