/** A value does not match its schema. The message names the field and what was expected. */
export class ShapeError extends Error {
  override readonly name = "ShapeError";
}

/**
 * Checks and normalises plain data of type `T`: an object of the state, a message between nodes or
 * a request.
 */
export interface Schema<T> {
  /**
   * Throws a {@link ShapeError} if `value` is invalid; `path` names the value in the error. Unknown
   * fields are allowed, since a later release may have written them.
   */
  check(value: unknown, path: string): void;
  /**
   * Returns a normalised copy, without unknown fields and without optional fields that are empty.
   * Values with the same meaning get equal copies. Throws a {@link ShapeError} as `check` does.
   */
  read(value: unknown, path: string): T;
  /**
   * The part of a valid `value` that needs the newest state version. Undefined if all releases
   * understand the value. Absent if that is true for every value of the type.
   */
  newest?(value: T): NewContent | undefined;
}

/** Content that managers with a lower state version do not understand. */
export interface NewContent {
  /** The first state version that understands it. */
  readonly stateVersion: number;
  /**
   * The field, as a path with dots. For a union it ends with the name of the variant. Empty: the
   * whole value.
   */
  readonly path: string;
}

/** One schema per field of `T`, including optional ones. */
export type Fields<T> = { readonly [K in keyof T]-?: Schema<T[K]> };

type Plain = Readonly<Record<string, unknown>>;

/** Whether `value` is an object, not an array or null. */
export function isPlain(value: unknown): value is Plain {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Throws a {@link ShapeError} for the value at `path`. */
export function fail(path: string, expected: string): never {
  throw new FieldShapeError(path, expected);
}

/**
 * A {@link ShapeError} that keeps the parts of its message, so that callers can reword it for
 * users.
 */
export class FieldShapeError extends ShapeError {
  readonly path: string;
  readonly expected: string;

  constructor(path: string, expected: string) {
    super(`${path === "" ? "value" : path}: expected ${expected}`);
    this.path = path;
    this.expected = expected;
  }
}
