import type { NextTime } from "../../src/index.ts";

export const MINUTE_MS = 60_000;

/** Knows only cron texts that begin with a step of minutes. Others match no date. */
export const everyMinutes: NextTime = ({ cron }, afterMs) => {
  const stepMs = Number(/^\*\/(\d+) /.exec(cron)?.[1]) * MINUTE_MS;
  return stepMs > 0 ? (Math.floor(afterMs / stepMs) + 1) * stepMs : undefined;
};
