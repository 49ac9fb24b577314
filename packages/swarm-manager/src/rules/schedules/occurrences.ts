// Finds the occurrence of a schedule that is due. A clock may be wrong or jump, so the schedule
// remembers the occurrences that it has handled.
import type { Schedule, ScheduleSpec, ServiceSpec, TimeSpan } from "@waggle/swarm-state";
import { HANDLED_SPANS_MAX } from "@waggle/swarm-state/internal";
import { ControlError, invalid } from "../../errors.ts";
import { parseSchedule } from "./labels.ts";

/**
 * Returns the first time after `afterMs` that matches the cron text in its zone, or `undefined` if
 * there is none. Times are Unix milliseconds, at whole minutes. Throws an error for users if the
 * text or the zone is invalid.
 */
export type NextTime = (
  schedule: Pick<ScheduleSpec, "cron" | "timeZone">,
  afterMs: number,
) => number | undefined;

/** The result of {@link advanceSchedule}. */
export interface ScheduleAdvance extends Pick<Schedule, "next" | "handled"> {
  /** Occurrences that have passed, and must not start a run. */
  readonly missed?: TimeSpan | undefined;
  /** The occurrence that is due now. */
  readonly dueAtMs?: number | undefined;
}

const MINUTE_MS = 60_000;

/**
 * Checks what {@link parseSchedule} cannot check.
 * @throws ControlError `invalid-argument`, `unimplemented`
 */
export function validateTimes(service: ServiceSpec, nextTime: NextTime | undefined): void {
  const spec = parseSchedule(service);
  if (spec === undefined) return;
  if (nextTime === undefined) {
    throw new ControlError("unimplemented", "this manager does not support schedules");
  }
  try {
    timeAfter(nextTime, spec, 0);
  } catch (error) {
    throw invalid(`the schedule "${spec.cron}" is invalid: ${(error as Error).message}`);
  }
}

/**
 * Whether `next` does not fit the clock: its time has come, the clock was set back, or it is not
 * computed yet.
 */
export function needsAdvance({ next }: Schedule, nowMs: number): boolean {
  return next === undefined || next.atMs <= nowMs || nowMs < next.afterMs;
}

/**
 * Moves a schedule that {@link needsAdvance} to `nowMs`. Of the times that have passed, only the
 * latest can be due.
 * @throws the errors of `nextTime`.
 */
export function advanceSchedule(
  schedule: Schedule,
  nowMs: number,
  nextTime: NextTime,
): ScheduleAdvance {
  const { spec, next, handled } = schedule;
  const after = (ms: number): number => timeAfter(nextTime, spec, ms);
  if (next === undefined || nowMs < next.atMs) {
    return { handled, next: firstOpen(after, handled, nowMs) };
  }
  const latestMs = latestUntil(after, next.atMs, nowMs);
  const following = firstOpen(after, handled, latestMs);
  const isOpen = spanOf(handled, latestMs) === undefined;
  if (isOpen && nowMs - latestMs > spec.deadlineMs) {
    return { handled, next: following, missed: { fromMs: next.atMs, toMs: latestMs } };
  }
  const isFirst = latestMs === next.atMs;
  return {
    next: following,
    handled: isOpen ? withTime(handled, isFirst ? next.afterMs : latestMs, latestMs) : handled,
    missed: isFirst
      ? undefined
      : { fromMs: next.atMs, toMs: latestUntil(after, next.atMs, latestMs - 1) },
    dueAtMs: isOpen ? latestMs : undefined,
  };
}

type After = (ms: number) => number;

function timeAfter(nextTime: NextTime, spec: ScheduleSpec, afterMs: number): number {
  const atMs = nextTime(spec, afterMs);
  // A time that does not advance would start runs without end.
  if (atMs === undefined || !(atMs > afterMs)) throw new Error("no date matches it");
  return atMs;
}

function firstOpen(after: After, handled: readonly TimeSpan[], afterMs: number): Schedule["next"] {
  let atMs = after(afterMs);
  for (let span = spanOf(handled, atMs); span !== undefined; span = spanOf(handled, atMs)) {
    atMs = after(span.toMs);
  }
  return { afterMs, atMs };
}

/**
 * The latest occurrence between `firstMs`, itself an occurrence, and `untilMs`. It bisects, since a
 * year can have half a million.
 */
function latestUntil(after: After, firstMs: number, untilMs: number): number {
  let latestMs = firstMs;
  let highMs = untilMs;
  while (highMs - latestMs >= MINUTE_MS) {
    const middleMs = Math.floor((latestMs + highMs) / 2);
    const foundMs = after(middleMs);
    if (foundMs <= highMs) latestMs = foundMs;
    else highMs = middleMs;
  }
  return latestMs;
}

function spanOf(handled: readonly TimeSpan[], atMs: number): TimeSpan | undefined {
  return handled.find(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs);
}

/** Adds `atMs`. It joins the span of `previousMs`, since no open time is between the two. */
function withTime(handled: readonly TimeSpan[], previousMs: number, atMs: number): TimeSpan[] {
  const joined = spanOf(handled, previousMs);
  const span = { fromMs: joined?.fromMs ?? atMs, toMs: atMs };
  return [...handled.filter((other) => other !== joined), span].slice(-HANDLED_SPANS_MAX);
}
