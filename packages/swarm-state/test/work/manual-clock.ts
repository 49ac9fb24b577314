const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** A clock whose time passes only in `advance` and `spend`. */
export function createManualClock() {
  let nowMs = 0;
  const timers = new Set<{ atMs: number; call: () => void }>();
  const earliest = () => [...timers].sort((a, b) => a.atMs - b.atMs)[0];
  return {
    now: () => nowMs,
    timers: () => timers.size,
    setTimer(delayMs: number, call: () => void): () => void {
      const timer = { atMs: nowMs + delayMs, call };
      timers.add(timer);
      return () => void timers.delete(timer);
    },
    /** Lets time pass as a computation does: no timer fires. */
    spend: (ms: number) => void (nowMs += ms),
    async advance(ms: number): Promise<void> {
      const endMs = nowMs + ms;
      await settle();
      for (let next = earliest(); next !== undefined && next.atMs <= endMs; next = earliest()) {
        timers.delete(next);
        nowMs = Math.max(nowMs, next.atMs);
        next.call();
        await settle();
      }
      nowMs = Math.max(nowMs, endMs);
    },
  };
}
