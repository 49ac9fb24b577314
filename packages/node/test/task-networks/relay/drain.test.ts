import type { TcpSocket } from "@waggle/swarm-agent/internal";
import { expect, test } from "vitest";
import { systemClock } from "../../../src/system/clock.ts";
import { REQUESTS_DRAIN_MS_MAX } from "../../../src/task-networks/limits.ts";
import { untilRequestsEnd } from "../../../src/task-networks/relay/drain.ts";

const routed = { host: "10.0.0.5", port: 80 };
const remote = { host: "10.0.0.2", port: 40_000 };
const request: TcpSocket = { local: routed, remote, state: "open" };

/** The time that the task gets, if it has these sockets for `openMs`. */
async function drainMs(sockets: TcpSocket[], openMs: number, graceMs = 60_000): Promise<number> {
  let nowMs = 0;
  const setTimer = (delayMs: number, run: () => void) => {
    nowMs += delayMs;
    queueMicrotask(run);
    return () => undefined;
  };
  await untilRequestsEnd({
    addresses: [routed],
    relayHosts: new Set([remote.host]),
    sockets: () => Promise.resolve(nowMs < openMs ? sockets : []),
    graceMs,
    clock: { ...systemClock, awake: () => nowMs, setTimer },
    signal: new AbortController().signal,
  });
  return nowMs;
}

test("a stop waits for the requests of routes, up to the grace period and a limit", async () => {
  expect(await drainMs([request], 3_000)).toBe(3_000);
  expect(await drainMs([request], Infinity, 1_000)).toBe(1_000);
  expect(await drainMs([request], Infinity)).toBe(REQUESTS_DRAIN_MS_MAX);
});

test("a stop waits for a request that was led to another address of the task", async () => {
  expect(await drainMs([{ ...request, local: { ...routed, host: "10.0.1.5" } }], 500)).toBe(500);
});

test("a stop waits neither for closed connections nor for those of other networks", async () => {
  const others: TcpSocket[] = [
    { ...request, state: "listening" },
    { ...request, state: "closing" },
    { ...request, remote: { ...remote, host: "10.0.1.2" } },
  ];
  expect(await drainMs(others, Infinity)).toBe(0);
});
