import { type CallTable, type Client, createClient } from "@waggle/swarm-state/calls";
import { ShapeError, text, type Schema } from "@waggle/swarm-state/schema";
import { ControlError, describeShapeError, invalid } from "./errors.ts";
import { ID_LENGTH_MAX } from "./limits.ts";

/** An id in a request. */
export const requestId: Schema<string> = text(ID_LENGTH_MAX);

/** Text of any length. If a limit applies, the method checks it. */
export const anyText: Schema<string> = text(Infinity);

/**
 * Checks and normalises a request or a part of it.
 * @throws ControlError `invalid-argument` that names the field.
 */
export function readParameters<T>(schema: Schema<T>, name: string, value: unknown): T {
  return checked(() => schema.read(value, name));
}

/**
 * Checks a request without changing it.
 * @throws ControlError `invalid-argument` that names the field.
 */
export function checkParameters(schema: Schema<unknown>, name: string, value: unknown): void {
  checked(() => schema.check(value, name));
}

function checked<T>(run: () => T): T {
  try {
    return run();
  } catch (error) {
    if (!(error instanceof ShapeError)) throw error;
    throw invalid(describeShapeError(error) ?? error.message, { cause: error });
  }
}

/** Options of a call to another manager. */
export interface CallOptions {
  readonly signal?: AbortSignal;
}

/** A client for calls to another manager. After an invalid response, the outcome is unknown. */
export function managerClient<T extends CallTable<T>>(
  table: T,
  send: (method: keyof T & string, params: unknown, options?: CallOptions) => Promise<unknown>,
): Client<T, CallOptions> {
  return createClient(table, send, (...details) => new ControlError("unknown-outcome", ...details));
}
