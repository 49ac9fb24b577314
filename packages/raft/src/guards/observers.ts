import type { RaftTracer } from "@waggle/raft-core";
import type { RaftLogger } from "../logger.ts";

/** Calls a function whose result nobody needs. Its error goes to `onError`, also if the function is `async`. */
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

/** Returns a function that logs its first error, for a mistake that would repeat at each call. */
export function logOnce(logger: RaftLogger, message: string): (error: unknown) => void {
  let isLogged = false;
  return (error) => {
    if (!isLogged) logger.error(message, { error });
    isLogged = true;
  };
}

/** Makes a logger that never throws. Without a working one, each kind of error becomes one warning of the process. */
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
        // The faults of disks and networks, which the node expects, have a code. `protocol` is that of a wrong peer.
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

/** Makes a tracer that never throws, which would end the core. */
export function guardTrace(trace: RaftTracer, logger: RaftLogger): RaftTracer {
  const report = logOnce(logger, "core.trace threw an error");
  return (event) => notify(trace, event, report);
}

/** The name of a function, and the number that replaces its wrong results. */
export interface Tuning {
  readonly name: string;
  readonly fallback: number;
  readonly logger: RaftLogger;
}

/** Guards a function whose number only tunes the node. Its mistake is no reason for all members to stop. */
export function guardNumber(ask: () => unknown, { name, fallback, logger }: Tuning): () => number {
  const report = logOnce(logger, `${name} gave no number; the node uses ${fallback}`);
  return () => {
    try {
      const value = ask();
      if (typeof value === "number" && !Number.isNaN(value)) return value;
      if (value instanceof Promise) value.catch(report);
      report(new TypeError(`it returned ${String(value)}`));
    } catch (error) {
      report(error);
    }
    return fallback;
  };
}
