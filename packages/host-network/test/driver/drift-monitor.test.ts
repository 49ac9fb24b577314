import { expect, test } from "vitest";
import { DriftMonitor } from "../../src/driver/drift-monitor.ts";
import type { HostSystem } from "../../src/index.ts";
import { MONITOR_OUTPUT_CHARS_MAX } from "../../src/limits.ts";

test("a monitor is replaced after it has reported much, so that its memory stays limited", () => {
  const running = new Map<string, (text: string) => void>();
  const start: HostSystem["start"] = (_shell, [, , , program = ""], { onOutput }) => {
    running.set(program, onOutput);
    return { write: () => undefined, close: () => void running.delete(program) };
  };
  const watch = new DriftMonitor({
    system: { start } as HostSystem,
    clock: { setTimer: () => () => undefined },
    table: "t",
    staticChains: [],
    bridgePrefix: "t-",
    isWanted: () => false,
    repair: () => Promise.resolve(),
  });
  watch.start();
  running.get("nft")!(`${"#".repeat(MONITOR_OUTPUT_CHARS_MAX)}\n`);
  watch.stopGrown();
  expect([...running.keys()]).toEqual(["ip"]);
  watch.start();
  watch.stopGrown();
  expect([...running.keys()]).toEqual(["ip", "nft"]);
});
