const BRAND = Symbol.for("@waggle/raft-core.InvariantError");

/**
 * A bug in this package, never a fault of its environment. The state can no longer be trusted: stop
 * using the core and create a new one from the store. Do not retry.
 */
export class InvariantError extends Error {
  override readonly name = "InvariantError";
  readonly code = "invariant-broken";

  constructor(message: string) {
    super(message);
    Object.defineProperty(this, BRAND, { value: true });
  }
}

/** True for an {@link InvariantError}, also from another copy of this package. */
export function isInvariantError(value: unknown): value is InvariantError {
  return typeof value === "object" && value !== null && Reflect.get(value, BRAND) === true;
}

/**
 * Asserts an invariant, in production too.
 * @throws InvariantError when `condition` is false.
 */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new InvariantError(message);
}
