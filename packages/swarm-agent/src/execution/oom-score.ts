import { AgentError } from "../errors.ts";

const SCORE_MAX = 1_000;

/**
 * The OOM score of a task. Scores from 0 to 1,000 are mapped to the range above `base`, so they
 * keep their order.
 */
export function oomScoreOf(wanted = 0, base = 0): number {
  return wanted < 0 ? wanted : base + Math.ceil((wanted * (SCORE_MAX - base)) / SCORE_MAX);
}

/** @throws AgentError `options-invalid`. */
export function validateOomScoreBase(base = 0): void {
  if (Number.isInteger(base) && base >= 0 && base <= SCORE_MAX) return;
  throw new AgentError("options-invalid", "oomScoreBase must be a whole number from 0 to 1000");
}
