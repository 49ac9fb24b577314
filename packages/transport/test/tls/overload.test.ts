// Thousands of dialers of low priority, which share a slow CPU, reconnect in virtual time.
import { Socket } from "node:net";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { isTransportError } from "../../src/errors.ts";
import { HANDSHAKE_TIMEOUT_MS_DEFAULT } from "../../src/node/limits.ts";
import { PENDING_HANDSHAKES_MAX_DEFAULT, RETRY_AFTER_MS_MAX } from "../../src/tls/limits.ts";
import { LowPriorityGate } from "../../src/tls/low-priority-gate.ts";

/** A dialer's CPU time for a new connection with its ClientHello, and for the rest. */
const COSTS_MS = { dial: 3, handshake: 6 };
/** The pauses of a dialer, and the wait after which the next one doubles, as for an agent. */
const PAUSE_MS = 3_000;
const PAUSE_MS_MAX = 36_000;
const LONG_WAIT_MS = 5_000;
const STEP_MS = 50;
const GIVE_UP_MS = 600_000;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function socketFrom(remoteAddress: string): Socket {
  return Object.defineProperty(new Socket(), "remoteAddress", { value: remoteAddress });
}

function createGate(waitMs: number, isReady = () => true): LowPriorityGate {
  const pendingHandshakesMax = PENDING_HANDSHAKES_MAX_DEFAULT;
  return new LowPriorityGate({ isReady, waitMs: () => waitMs, pendingHandshakesMax });
}

/**
 * Returns the time until all dialers are connected, as a multiple of the time without repeated
 * work, and the attempts of each.
 */
async function reconnect(dialers: number, cores: number) {
  const gate = createGate(2_000 + 4 * dialers);
  const startedMs = performance.now();
  const counts = { dial: 0, handshake: 0, connected: 0 };
  /** The work that waits for the CPU, and the dialers that pause, by the step of their return. */
  const work: { readonly costMs: number; readonly done: () => void }[] = [];
  const returning = new Map<number, (() => void)[]>();
  let step = 0;
  const compute = (kind: keyof typeof COSTS_MS) => {
    counts[kind] += 1;
    return new Promise<void>((done) => work.push({ costMs: COSTS_MS[kind], done }));
  };
  const handshake = async () => {
    const deadlineMs = performance.now() + HANDSHAKE_TIMEOUT_MS_DEFAULT;
    await compute("handshake");
    if (performance.now() > deadlineMs) throw new Error("the listener has given up");
    return { authorized: true };
  };
  const connect = async (address: string): Promise<void> => {
    let pauseMs = (PAUSE_MS * Number(address)) / dialers;
    for (let longWaits = 0; ;) {
      const returns = returning.getOrInsert(step + 1 + Math.floor(pauseMs / STEP_MS), []);
      await new Promise<void>((resolve) => returns.push(resolve));
      await compute("dial");
      const dialedMs = performance.now();
      try {
        await gate.pass(socketFrom(address), handshake);
        counts.connected += 1;
        return;
      } catch (error) {
        const askedMs = isTransportError(error) ? error.retryAfterMs : undefined;
        const isBusy = (askedMs ?? Infinity) > RETRY_AFTER_MS_MAX / 2;
        const isLong = isBusy && performance.now() - dialedMs >= LONG_WAIT_MS;
        const ownMs = isLong ? Math.min(PAUSE_MS * 2 ** longWaits++, PAUSE_MS_MAX) : PAUSE_MS;
        pauseMs = Math.max(ownMs, askedMs ?? 0);
      }
    }
  };
  for (let at = 0; at < dialers; at += 1) void connect(String(at));
  let budgetMs = 0;
  while (counts.connected < dialers && step * STEP_MS < GIVE_UP_MS) {
    step += 1;
    for (const resume of returning.get(step) ?? []) resume();
    budgetMs = Math.min(budgetMs, COSTS_MS.handshake) + STEP_MS * cores;
    for (let next = work[0]; next !== undefined && next.costMs <= budgetMs; next = work[0]) {
      budgetMs -= next.costMs;
      work.shift()?.done();
    }
    await vi.advanceTimersByTimeAsync(STEP_MS);
  }
  const neededMs = (dialers * (COSTS_MS.dial + COSTS_MS.handshake)) / cores;
  return {
    timesNeeded: (performance.now() - startedMs) / neededMs,
    dials: counts.dial / dialers,
    handshakes: counts.handshake / dialers,
  };
}

test.each([
  { dialers: 3_000, cores: 0.6 },
  { dialers: 3_000, cores: 0.48 },
])("$dialers dialers on $cores cores repeat little work", async ({ dialers, cores }) => {
  const { timesNeeded, dials, handshakes } = await reconnect(dialers, cores);
  expect(handshakes).toBeLessThan(1.1);
  expect(dials).toBeLessThan(3);
  expect(timesNeeded).toBeLessThan(1.8);
});

test("while a listener is not ready, many dialers wait, and then need no new dial", async () => {
  let isReady = false;
  const gate = createGate(10_000, () => isReady);
  const handshake = vi.fn(() => Promise.resolve({ authorized: true }));
  const passes = Array.from({ length: 400 }, (_, at) => gate.pass(socketFrom(`${at}`), handshake));
  await vi.advanceTimersByTimeAsync(5_000);
  expect(handshake).not.toHaveBeenCalled();
  isReady = true;
  await vi.advanceTimersByTimeAsync(1_000);
  expect(await Promise.all(passes)).toHaveLength(400);
});

test("dialers are told when to return after the longest wait", async () => {
  const gate = createGate(3_000, () => false);
  const errors: unknown[] = [];
  for (let at = 0; at < 400; at += 1) {
    gate.pass(socketFrom(`${at}`), vi.fn()).catch((error: unknown) => errors.push(error));
  }
  await vi.advanceTimersByTimeAsync(2_900);
  expect(errors).toEqual([]);
  await vi.advanceTimersByTimeAsync(600);
  expect(errors).toMatchObject(Array(400).fill({ reason: "busy", retryAfterMs: 1_000 }));
});

test.each([
  { authorized: true, begun: 4 },
  { authorized: false, begun: 12 },
])("slow peers prolong the slots only with a certificate: $authorized", async (expected) => {
  const gate = createGate(60_000);
  const slow = () => new Promise<typeof expected>((done) => setTimeout(done, 4_000, expected));
  for (let at = 0; at < 4; at += 1) void gate.pass(socketFrom("slow"), slow);
  await vi.advanceTimersByTimeAsync(5_000);
  const silent = vi.fn(() => new Promise<never>(() => undefined));
  for (let at = 0; at < 200; at += 1) void gate.pass(socketFrom("silent"), silent);
  await vi.advanceTimersByTimeAsync(1_200);
  expect(silent).toHaveBeenCalledTimes(expected.begun);
});
