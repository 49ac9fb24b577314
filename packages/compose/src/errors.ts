/** A source location: a file and a line in it. */
export interface SourceLocation {
  /** An absolute path. */
  readonly file: string;
  /** Starts at 1. */
  readonly line: number;
}

/** A non-fatal warning for the author of a project. */
export interface Notice {
  readonly message: string;
  readonly place?: SourceLocation | undefined;
  /**
   * Set if a part of a written value is missing from the model: the value's path, such as
   * `services.web.command`, or "" if that is not known. `translateProject` refuses such a value.
   */
  readonly droppedFrom?: string;
}

/**
 * Why a project was refused. Reading changes nothing, so it is safe to try again after fixing the
 * cause.
 *
 * | code | meaning |
 * | --- | --- |
 * | `not-found` | there is no Compose file, or a file that it names is missing |
 * | `unreadable` | a file cannot be read, or is not text; see `cause` |
 * | `syntax` | a file is not YAML, or not a file of variables |
 * | `variable` | a reference to a variable is malformed, or a required variable has no value |
 * | `invalid` | a key or value is not allowed, or parts of the project contradict each other |
 * | `limit` | the project is too large or too deeply nested |
 * | `unsupported` | the project is valid, but a stack cannot support it |
 */
export type ComposeErrorCode =
  | "not-found"
  | "unreadable"
  | "syntax"
  | "variable"
  | "invalid"
  | "limit"
  | "unsupported";

const brand = Symbol.for("@waggle/compose.ComposeError");

/**
 * The error of all functions of this package. Its message starts with `FILE:LINE: ` if the place is
 * known.
 */
export class ComposeError extends Error {
  override readonly name = "ComposeError";
  readonly code: ComposeErrorCode;
  readonly place: SourceLocation | undefined;

  constructor(
    code: ComposeErrorCode,
    message: string,
    place?: SourceLocation,
    options?: ErrorOptions,
  ) {
    super(formatNotice({ message, place }), options);
    this.code = code;
    this.place = place;
    Object.defineProperty(this, brand, { value: true });
  }
}

/** Whether `value` is a {@link ComposeError}. Works across several copies of this package. */
export function isComposeError(value: unknown): value is ComposeError {
  return typeof value === "object" && value !== null && Reflect.get(value, brand) === true;
}

/** Returns `FILE:LINE: MESSAGE`, or only the message if the place is not known. */
export function formatNotice({ message, place }: Notice): string {
  return place === undefined ? message : `${place.file}:${place.line}: ${message}`;
}
