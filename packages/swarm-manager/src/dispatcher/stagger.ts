import type { Clock } from "../clock.ts";

const TICK_MS = 100;

/**
 * Calls `run` for each item, evenly distributed over `durationMs`. Starts immediately. Returns a
 * function that skips the rest.
 */
export function stagger<T>(
  items: readonly T[],
  run: (item: T) => void,
  { clock, durationMs }: { readonly clock: Clock; readonly durationMs: number },
): () => void {
  const perTick = Math.ceil((items.length * TICK_MS) / durationMs);
  let cancel = (): void => undefined;
  const tick = (from: number): void => {
    const end = from + perTick;
    for (const item of items.slice(from, end)) run(item);
    if (end < items.length) cancel = clock.setTimer(TICK_MS, () => tick(end));
  };
  if (items.length > 0) tick(0);
  return () => cancel();
}
