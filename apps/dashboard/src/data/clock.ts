import { signal } from "@preact/signals";
import { REFRESH_MS } from "../limits.ts";

/**
 * The current time, updated every few seconds. A component that reads it keeps its ages and
 * measurements up to date.
 */
export const nowMs = signal(Date.now());

setInterval(() => {
  if (!document.hidden) nowMs.value = Date.now();
}, REFRESH_MS);
