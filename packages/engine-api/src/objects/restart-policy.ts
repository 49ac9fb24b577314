import type { RestartPolicy } from "@waggle/swarm-state";
import type { Codec } from "../json/codec.ts";
import { field, record, type RecordCodec, shown } from "../json/record.ts";
import { count, duration, orElse, orHidden, word } from "../json/values.ts";

const DEFAULT_DELAY_MS = 5_000;

const condition = word(["none", "on-failure", "any"], {
  zero: "any",
  unknown: (given) => `invalid RestartCondition: ${JSON.stringify(given)}`,
});

export const restartPolicy: RecordCodec<RestartPolicy> = record<RestartPolicy>("RestartPolicy", {
  fields: {
    condition: field("Condition", condition),
    delayMs: shown("Delay", orElse(duration, DEFAULT_DELAY_MS)),
    maxAttempts: shown("MaxAttempts", count),
    windowMs: field("Window", duration),
  },
});

/** Docker shows a window of 0 only if the client sent it. Here it is shown where it counts: with a limit of attempts. */
const withWindow: Codec<RestartPolicy> = {
  read: (json, path, ignored) => restartPolicy.read(json, path, ignored),
  write: (policy, style) => ({
    ...(policy.maxAttempts > 0 && { Window: 0 }),
    ...(restartPolicy.write(policy, style) as object),
  }),
};

/** The restart policy in a task spec, where it may be absent. */
export const taskRestartPolicy: Codec<RestartPolicy> = orHidden(withWindow, {
  condition: "any",
  delayMs: DEFAULT_DELAY_MS,
  maxAttempts: 0,
  windowMs: 0,
});
