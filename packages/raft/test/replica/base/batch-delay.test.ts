import { describe, expect, it, vi } from "vitest";
import { BATCH_DELAY_MS } from "../../../src/limits.ts";
import { BatchDelay } from "../../../src/replica/base/batch-delay.ts";
import { VirtualClock } from "../../virtual-clock.ts";

function create() {
  const clock = new VirtualClock();
  const schedule = vi.fn<() => void>();
  return { clock, schedule, delay: new BatchDelay({ options: { clock }, schedule }) };
}

describe("calls behind a batch in flight", () => {
  it("are sent when that batch is complete", () => {
    const { clock, delay } = create();
    expect(delay.maySend(true)).toBe(false);
    expect(delay.maySend(false)).toBe(true);
    expect(clock.pending).toBe(0);
  });

  it("are sent after the delay if that batch is slow, and later calls wait again", () => {
    const { clock, schedule, delay } = create();
    expect(delay.maySend(true)).toBe(false);
    clock.advance(BATCH_DELAY_MS);
    expect(schedule).toHaveBeenCalledOnce();
    expect(delay.maySend(true)).toBe(true);
    expect(delay.maySend(true)).toBe(false);
  });
});
