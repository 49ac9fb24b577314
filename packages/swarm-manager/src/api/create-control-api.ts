import type { View } from "@waggle/swarm-state";
import { isManagersTooOldError } from "@waggle/swarm-state/internal";
import type { ReadOptions } from "../control/api.ts";
import { managersTooOld } from "../control/managers-too-old.ts";
import type { ControlContext } from "../control/method.ts";
import { ControlError, controlErrorOf, isControlError } from "../errors.ts";
import type { ControlApi } from "./control-api.ts";
import { READ_METHODS, WRITE_METHODS } from "./control-methods.ts";

/** Options of {@link createControlApi}. */
export interface ControlApiOptions extends Omit<ControlContext, "askFailingWork"> {
  /**
   * Raft's read barrier: resolves when this manager has applied everything that was committed
   * before the call.
   */
  readonly barrier: () => Promise<void>;
  /**
   * Rejects with a ControlError if this manager must not accept writes now. Default: it always
   * accepts them.
   */
  readonly admitWrite?: (() => Promise<void>) | undefined;
}

/**
 * Creates the control API for this manager's own store. Reads work on every manager. Writes work
 * only on the leader; elsewhere they fail with `no-leader` and change nothing.
 * {@link createForwardingControlApi} forwards them to the leader.
 */
export function createControlApi(options: ControlApiOptions): ControlApi {
  const api: Record<string, (request: unknown, options?: ReadOptions) => Promise<unknown>> = {};
  for (const [name, read] of Object.entries(READ_METHODS)) {
    api[name] = async (request, { seenVersion = Infinity } = {}) => {
      if (options.store.view().index < seenVersion) await passBarrier(options.barrier);
      try {
        return await read(options.store.view(), request as never, options);
      } catch (error) {
        throw asTooOld(options.store.view(), error) ?? error;
      }
    };
  }
  for (const [name, write] of Object.entries(WRITE_METHODS)) {
    api[name] = async (request) => {
      try {
        await options.admitWrite?.();
        return await write.run(options, request as never);
      } catch (error) {
        throw asTooOld(options.store.view(), error) ?? controlErrorOf(error);
      }
    };
  }
  // The tables contain exactly the methods of ControlApi; the type system cannot express that.
  return api as unknown as ControlApi;
}

/**
 * Converts a plan's version error to the error that the write would throw. The refusal of the
 * forked state arrives as the cause of a ControlError.
 */
function asTooOld(view: View, error: unknown): ControlError | undefined {
  const refusal = isControlError(error) ? error.cause : error;
  if (!isManagersTooOldError(refusal)) return undefined;
  return managersTooOld(view, refusal.newContent.stateVersion);
}

async function passBarrier(barrier: () => Promise<void>): Promise<void> {
  try {
    await barrier();
  } catch (cause) {
    if (isControlError(cause)) throw cause;
    const reason = cause instanceof Error ? cause.message : "no reason given";
    throw new ControlError("unavailable", `this manager cannot read the swarm's state: ${reason}`, {
      cause,
    });
  }
}
