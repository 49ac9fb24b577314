import { invalid } from "../../errors.ts";
import { DURATION_MS_MAX, STOP_GRACE_PERIOD_MS_MAX } from "../limits.ts";

/** @throws ControlError `invalid-argument` if the duration is negative or longer than a hundred years. */
export function validateDuration(name: string, durationMs: number): void {
  if (durationMs < 0) throw invalid(`TaskSpec: ${name} cannot be negative`);
  if (durationMs > DURATION_MS_MAX) throw invalid(`TaskSpec: ${name} is too long`);
}

/** @throws ControlError `invalid-argument` if nodes would kill the task earlier than the spec says. */
export function validateGracePeriod(durationMs: number): void {
  if (durationMs > STOP_GRACE_PERIOD_MS_MAX)
    throw invalid(
      "TaskSpec: stop-grace-period is longer than the limit of one day: use at most 24h",
    );
}
