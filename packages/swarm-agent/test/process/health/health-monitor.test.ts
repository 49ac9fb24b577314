import { describe, expect, onTestFinished, test } from "vitest";
import type { HealthCheck } from "@waggle/swarm-state";
import { hasHealthCheck, HealthMonitor } from "../../../src/process/health/health-monitor.ts";
import { createManualClock } from "../../support/clock.ts";
import type { ManualClock } from "../../support/clock.ts";

const check: HealthCheck = {
  test: ["CMD", "true"],
  intervalMs: 0,
  timeoutMs: 0,
  startPeriodMs: 0,
  startIntervalMs: 0,
  retries: 0,
};

/** A check whose result the test sets: `hangs` never ends by itself. */
function setup(
  changes: Partial<HealthCheck> = {},
  checksEarly = false,
): {
  clock: ManualClock;
  monitor: HealthMonitor;
  changes: string[];
  set: (result: "well" | "ill" | "hangs") => void;
  runs: () => number;
} {
  const clock = createManualClock();
  const seen: string[] = [];
  let result = "ill";
  let runs = 0;
  const monitor = new HealthMonitor({
    check: { ...check, ...changes },
    clock,
    checksEarly,
    probe: async (signal) => {
      runs += 1;
      if (result === "hangs") {
        await new Promise((resolve) => signal.addEventListener("abort", resolve));
      }
      return { isHealthy: result === "well", output: result };
    },
    onChange: () => seen.push(monitor.status),
  });
  onTestFinished(() => monitor.close());
  return { clock, monitor, changes: seen, set: (next) => (result = next), runs: () => runs };
}

describe("health of a process", () => {
  test("early checks notice a success soon, and end with it", async () => {
    const { clock, monitor, set, runs } = setup({}, true);
    await clock.advance(5_000);
    expect(monitor.status).toBe("starting");
    set("well");
    await clock.advance(600);
    expect(monitor.status).toBe("healthy");
    const before = runs();
    await clock.advance(20_000);
    expect(runs()).toBe(before);
  });

  test("failed early checks do not count", async () => {
    const { clock, monitor } = setup({}, true);
    await clock.advance(89_999);
    expect(monitor.status).toBe("starting");
    await clock.advance(1);
    expect(monitor.status).toBe("unhealthy");
  });

  test("with Docker's defaults: every 30 s, and unhealthy after three failures in a row", async () => {
    const { clock, monitor, changes, set } = setup();
    await clock.advance(60_000);
    expect(monitor.status).toBe("starting");
    set("well");
    await clock.advance(30_000);
    set("ill");
    await clock.advance(60_000);
    set("well");
    await clock.advance(30_000);
    set("ill");
    await clock.advance(89_999);
    expect(monitor.status).toBe("healthy");
    await clock.advance(1);
    expect(changes).toEqual(["healthy", "unhealthy"]);
    expect(monitor.output).toBe("ill");
    expect(clock.pending()).toBe(0);
  });

  test("failures in the start period do not count", async () => {
    const { clock, monitor, runs } = setup({
      startPeriodMs: 12_000,
      retries: 1,
      intervalMs: 1_000,
    });
    await clock.advance(11_999);
    expect(runs()).toBe(2);
    expect(monitor.status).toBe("starting");
    await clock.advance(5_000);
    expect(monitor.status).toBe("unhealthy");
  });

  test("the first success ends the start period", async () => {
    const { clock, monitor, set } = setup({ startPeriodMs: 60_000, retries: 1, intervalMs: 1_000 });
    set("well");
    await clock.advance(5_000);
    set("ill");
    await clock.advance(1_000);
    expect(monitor.status).toBe("unhealthy");
  });

  test("a check that takes too long has failed", async () => {
    const { clock, monitor, set } = setup({ timeoutMs: 2_000, retries: 1 });
    set("hangs");
    await clock.advance(31_999);
    expect(monitor.status).toBe("starting");
    await clock.advance(1);
    expect(monitor.output).toBe("the check took longer than 2 s");
    expect(monitor.status).toBe("unhealthy");
  });

  test("nothing runs after it was closed", async () => {
    const { clock, monitor, runs } = setup({ startPeriodMs: 1_000 });
    monitor.close();
    await clock.advance(100_000);
    expect(runs()).toBe(0);
    expect(clock.pending()).toBe(0);
  });

  test.each([
    [undefined, false],
    [[], false],
    [["NONE"], false],
    [["CMD", "true"], true],
  ])("%o is a check: %s", (command, expected) => {
    const spec = command === undefined ? undefined : { ...check, test: command };
    expect(hasHealthCheck(spec)).toBe(expected);
  });
});
