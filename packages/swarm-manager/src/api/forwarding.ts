import { createServer } from "@waggle/swarm-state/calls";
import { Backoff, sleep, withDeadline } from "@waggle/swarm-state/internal";
import type { Clock } from "../clock.ts";
import {
  FORWARD_RETRY_DELAY_MS_MAX,
  FORWARD_RETRY_DELAY_MS_MIN,
  FORWARD_RETRY_FOR_MS,
} from "../control/limits.ts";
import { ControlError, isControlError } from "../errors.ts";
import type { CallerCall } from "./caller.ts";
import type { ControlApi } from "./control-api.ts";
import { CONTROL_WRITES, READ_METHODS, WRITE_METHODS } from "./control-methods.ts";
import type { ControlWrite } from "./control-methods.ts";

/** Options of {@link createForwardingControlApi}. */
export interface ForwardingOptions {
  /** This manager's own API, from `createControlApi`. */
  readonly local: ControlApi;
  readonly isLeader: () => boolean;
  /**
   * Sends a call to the current leader, which runs {@link dispatchControlCall}. Must reject with a
   * ControlError: the leader's own error; `no-leader` or `unavailable` if the call surely did not
   * reach the leader; `unknown-outcome` if it may have.
   */
  readonly call: (
    method: ControlWrite,
    params: unknown,
    options: { readonly signal: AbortSignal; readonly timeoutMs?: number },
  ) => Promise<unknown>;
  readonly clock: Clock;
  /**
   * Whether this manager has left the swarm or was demoted. Calls are then not retried. Default:
   * never.
   */
  readonly isOver?: () => boolean;
  /**
   * Subscribes to leader changes; returns an unsubscribe function. A new leader makes waiting calls
   * retry immediately. Default: calls retry only after their delay.
   */
  readonly onLeaderChanged?: (changed: () => void) => () => void;
  /** How long to retry calls that changed nothing, while the leader changes. Default 5,000 ms. */
  readonly retryForMs?: number;
}

/**
 * Creates the control API that works on every manager: reads run here, writes on the leader. Calls
 * that fail with `no-leader` or `unavailable` are retried until `retryForMs` is over.
 * `unknown-outcome` is not retried, since the change may have happened.
 */
export function createForwardingControlApi(options: ForwardingOptions): ControlApi {
  const local = options.local as unknown as Methods;
  const api: Record<string, Methods[string]> = {};
  for (const name of Object.keys(READ_METHODS)) {
    api[name] = (...args) => retryIfNotApplied(options, () => call(local, name, args));
  }
  for (const name of CONTROL_WRITES) {
    api[name] = (request) =>
      retryIfNotApplied(options, (deadlineMs) => {
        if (options.isLeader()) return call(local, name, [request]);
        const timeoutMs = timeoutOf(name, request);
        const leftMs = timeoutMs ?? Math.max(0, deadlineMs - options.clock.now());
        return withDeadline(options.clock, leftMs, (signal) =>
          options.call(name, request, timeoutMs === undefined ? { signal } : { signal, timeoutMs }),
        );
      });
  }
  // The tables contain exactly the methods of ControlApi.
  return api as unknown as ControlApi;
}

type Methods = Readonly<Record<string, (...args: unknown[]) => Promise<unknown>>>;

function call(api: Methods, name: string, args: unknown[]): Promise<unknown> {
  const method = api[name];
  if (method === undefined) throw new TypeError(`the control API has no method ${name}`);
  return method.apply(api, args);
}

async function retryIfNotApplied<T>(
  { clock, isOver, onLeaderChanged, retryForMs = FORWARD_RETRY_FOR_MS }: ForwardingOptions,
  attempt: (deadlineMs: number) => Promise<T>,
): Promise<T> {
  const deadlineMs = clock.now() + retryForMs;
  const backoff = new Backoff(FORWARD_RETRY_DELAY_MS_MIN, FORWARD_RETRY_DELAY_MS_MAX);
  for (;;) {
    const delayMs = backoff.next();
    try {
      return await attempt(deadlineMs);
    } catch (error) {
      if (!isSafeToRetry(error) || isOver?.() === true || clock.now() + delayMs > deadlineMs) {
        throw error;
      }
    }
    const leaderChanged = new AbortController();
    const unsubscribe = onLeaderChanged?.(() => leaderChanged.abort());
    await sleep(clock, delayMs, leaderChanged.signal);
    unsubscribe?.();
  }
}

function isSafeToRetry(error: unknown): error is ControlError {
  return isControlError(error) && (error.code === "no-leader" || error.code === "unavailable");
}

/**
 * Returns the timeout of a write. A call on behalf of a user has the timeout of the method that it
 * wraps.
 */
function timeoutOf(name: ControlWrite, request: unknown): number | undefined {
  const { method = "" } = name === "writeAs" ? (request as Partial<CallerCall>) : {};
  return WRITE_METHODS[Object.hasOwn(WRITE_METHODS, method) ? (method as ControlWrite) : name]
    .timeoutMs;
}

/**
 * Runs a forwarded call on the leader. Checks method name and parameters first. Pass the `api` from
 * `createControlApi`, which never forwards a call again.
 * @throws ControlError `unimplemented` for an unknown method, `invalid-argument` for invalid
 *   parameters, and errors of the method.
 */
export function dispatchControlCall(
  api: ControlApi,
  method: string,
  params: unknown,
): Promise<unknown> {
  return createServer(WRITE_METHODS, api, ControlError)(method, params);
}
