import { expect, test, vi } from "vitest";
import type { Clock } from "../src/clock.ts";
import { ClientError, isTransient } from "../src/errors.ts";
import { retryDuringOutage } from "../src/outage.ts";

const rule = { isOutage: isTransient, outageMsMax: 1_000, retryMs: 400 };
const noLeader = new ClientError("refused", "no leader", { status: 503 });

/** Options with a clock whose timers fire without a real wait. */
function setUp() {
  let nowMs = 0;
  const clock: Clock = {
    now: () => nowMs,
    setTimer: (delayMs, run) => {
      nowMs += delayMs;
      queueMicrotask(run);
      return () => undefined;
    },
  };
  const abort = new AbortController();
  const advance = (ms: number): void => void (nowMs += ms);
  return { abort, advance, options: { clock, signal: abort.signal, onOutage: vi.fn() } };
}

test("a call is repeated until the outage ends, which is reported once", async () => {
  const { options } = setUp();
  const call = vi.fn<() => Promise<string>>().mockResolvedValue("done");
  call.mockRejectedValueOnce(noLeader).mockRejectedValueOnce(noLeader);
  await expect(retryDuringOutage(rule, options, call)).resolves.toBe("done");
  expect(options.onOutage.mock.calls).toEqual([[noLeader]]);
});

test("the deadline counts from the first failure, also after a long call", async () => {
  const { options, advance } = setUp();
  const call = vi.fn(() => Promise.reject(noLeader));
  call.mockImplementationOnce(() => {
    advance(10 * rule.outageMsMax);
    return Promise.reject(noLeader);
  });
  await expect(retryDuringOutage(rule, options, call)).rejects.toBe(noLeader);
  expect(call).toHaveBeenCalledTimes(4);
});

test.each([new ClientError("refused", "no such stack", { status: 404 }), new Error("a bug")])(
  "the error '%s' is not an outage",
  async (error) => {
    const call = vi.fn(() => Promise.reject(error));
    await expect(retryDuringOutage(rule, setUp().options, call)).rejects.toBe(error);
    expect(call).toHaveBeenCalledOnce();
  },
);

test("an aborted caller does not repeat the call", async () => {
  const { options, abort } = setUp();
  abort.abort();
  const call = vi.fn(() => Promise.reject(noLeader));
  await expect(retryDuringOutage(rule, options, call)).rejects.toBe(noLeader);
  expect(call).toHaveBeenCalledOnce();
});
