import type { RaftTracer } from "@waggle/raft-core";
import type { RaftLogger } from "../logger.ts";

/**
 * Calls a function whose result nobody needs. Its error goes to `onError`, even if the function is
 * `async`.
 */
export function notify<T>(
  observer: (value: T) => unknown,
  value: T,
  onError: (error: unknown) => void,
): void {
  try {
    const result = observer(value);
    if (result instanceof Promise) result.catch(onError);
  } catch (error) {
    onError(error);
  }
}

/**
 * Returns a function that logs only its first error, for failures that would repeat on every call.
 */
export function logOnce(logger: RaftLogger, message: string): (error: unknown) => void {
  let isLogged = false;
  return (error) => {
    if (!isLogged) logger.error(message, { error });
    isLogged = true;
  };
}

/**
 * Wraps a logger so that it never throws. Without a working logger, each kind of error is emitted
 * once as a process warning.
 */
export function guardLogger(logger: RaftLogger | undefined, id: number): RaftLogger {
  const seen = new Set<string>();
  const warn = (message: string, error: unknown): void => {
    if (seen.has(message)) return;
    seen.add(message);
    const reason = error instanceof Error ? `: ${error.message}` : "";
    process.emitWarning(`member ${id}: ${message}${reason}`, "RaftWarning");
  };
  const method =
    (level: keyof RaftLogger): RaftLogger["info"] =>
    (...call) => {
      const fallBack = (): void => {
        const [message, fields] = call;
        const error = fields?.["error"];
        // Expected disk and network errors have a code. `protocol` indicates a misbehaving peer.
        const isBug =
          level === "warn" &&
          error instanceof Error &&
          (!("code" in error) || error.code === "protocol");
        if (level === "error" || isBug) warn(message, error);
      };
      const onError = (error: unknown): void => {
        warn(`logger.${level} threw an error`, error);
        fallBack();
      };
      if (logger === undefined) fallBack();
      else notify((own) => own[level](...call), logger, onError);
    };
  return {
    debug: method("debug"),
    info: method("info"),
    warn: method("warn"),
    error: method("error"),
  };
}

/** Wraps a tracer so that it never throws, which would be fatal to the core. */
export function guardTrace(trace: RaftTracer, logger: RaftLogger): RaftTracer {
  const report = logOnce(logger, "core.trace threw an error");
  return (event) => notify(trace, event, report);
}

/** The name of a callback that returns a tuning value, and the fallback for invalid results. */
export interface TuningCallback {
  readonly name: string;
  readonly fallback: number;
  readonly logger: RaftLogger;
}

/**
 * Wraps a callback that returns a tuning value. Failures yield the fallback, since they are no
 * reason to stop every member.
 */
export function guardNumber(
  callback: () => unknown,
  { name, fallback, logger }: TuningCallback,
): () => number {
  const report = logOnce(logger, `${name} gave no number; the node uses ${fallback}`);
  return () => {
    try {
      const value = callback();
      if (typeof value === "number" && !Number.isNaN(value)) return value;
      if (value instanceof Promise) value.catch(report);
      report(new TypeError(`it returned ${String(value)}`));
    } catch (error) {
      report(error);
    }
    return fallback;
  };
}
