import { describeValue } from "../helpers/values.ts";
import { StoreError } from "./errors.ts";

export function checkLimit(
  name: string,
  value: number,
  max: number = Number.MAX_SAFE_INTEGER,
): void {
  if (Number.isSafeInteger(value) && value >= 1 && value <= max) return;
  throw new StoreError(
    "misuse",
    `${name} must be an integer from 1 to ${max}, not ${describeValue(value)}`,
  );
}

/** Validates a time returned by the application's clock. */
export function checkedTime(nowMs: number): number {
  if (typeof nowMs === "number" && Number.isSafeInteger(Math.floor(nowMs))) return nowMs;
  throw new StoreError("misuse", `now() must return milliseconds, not ${describeValue(nowMs)}`);
}

/** The default of `onListenerError`. */
export function rejectUnhandled(error: unknown): void {
  void Promise.reject(error instanceof Error ? error : new StoreError("misuse", String(error)));
}
