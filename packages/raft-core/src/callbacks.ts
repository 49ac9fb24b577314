import { RaftOptionsError } from "./errors.ts";
import type { RaftTracer } from "./trace.ts";

/** The user's functions that the core calls in the middle of a step. */
export interface Callbacks {
  readonly random: () => number;
  readonly trace: RaftTracer | undefined;
  /**
   * Throws if a callback has failed. The interrupted step is incomplete, so its effects must never
   * leave the core.
   */
  readonly checkIntact: () => void;
}

/**
 * Wraps the callbacks so that a failure throws a {@link RaftOptionsError} naming the callback, and
 * records the first failure.
 */
export function guardCallbacks(random: () => number, trace: RaftTracer | undefined): Callbacks {
  let failure: RaftOptionsError | undefined;
  const fail = (option: string, what: string, details?: ErrorOptions): never => {
    const message = `${what}. Correct it, and create a new core from the store`;
    throw (failure ??= new RaftOptionsError("invalid-option", option, message, details));
  };
  const call = <T>(option: string, run: () => T): T => {
    try {
      return run();
    } catch (cause) {
      return fail(option, `threw ${String(cause)}`, { cause });
    }
  };
  return {
    // Check the range: with large values a member would never campaign, and with NaN it would
    // campaign at every tick.
    random: () => {
      const value = call("random", random);
      if (Number.isFinite(value) && value >= 0 && value < 1) return value;
      return fail("random", `gave ${String(value)}, which is not a number in [0, 1)`);
    },
    trace: trace && ((event) => call("trace", () => trace(event))),
    checkIntact: () => {
      if (failure !== undefined) throw failure;
    },
  };
}
