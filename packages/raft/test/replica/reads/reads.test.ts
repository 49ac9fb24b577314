import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { logIndex } from "@waggle/raft-core";
import { expect, it } from "vitest";
import { Reads } from "../../../src/replica/reads/reads.ts";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

it("releases reads that timed out while the state machine hangs", async () => {
  const reads = new Reads({ random: () => 0, retryTicks: 10 });
  const signals: WeakRef<AbortSignal>[] = [];
  for (let nowMs = 0; nowMs < 20; nowMs += 1) {
    const { signal } = new AbortController();
    signals.push(new WeakRef(signal));
    const call = reads.add({ deadlineMs: nowMs, signal });
    const contexts: Uint8Array[] = [];
    reads.flush((context) => contexts.push(context) > 0);
    // Confirmed, but the entry that it needs is never applied.
    for (const context of contexts) reads.confirm({ context, index: logIndex(9) }, 8);
    reads.tick(nowMs);
    await expect(call).rejects.toMatchObject({ code: "timeout" });
  }
  const countLive = () => {
    collectGarbage();
    return signals.filter((signal) => signal.deref() !== undefined).length;
  };
  // One collection need not free all garbage, but none frees a leak.
  await expect.poll(countLive).toBeLessThanOrEqual(1);
});
