import { isStoreError } from "@waggle/swarm-state";
import { FieldShapeError } from "@waggle/swarm-state/internal";
import { settingName } from "./setting-names.ts";

/**
 * Codes of {@link ControlError}:
 *
 * | code | cause | state changed | retry |
 * | --- | --- | --- | --- |
 * | `invalid-argument` | the request is malformed or breaks a rule | no | no |
 * | `not-found` | the object does not exist, or was removed | no | no |
 * | `already-exists` | the name is in use | no | with another name |
 * | `out-of-sequence` | the spec changed since it was read | no | after reading it again |
 * | `failed-precondition` | the current state of the swarm does not allow it | no | after changing that state |
 * | `permission-denied` | the user's role or stacks do not allow it | no | as another user |
 * | `unimplemented` | the operation is not supported | no | no |
 * | `no-leader` | there is no leader, or leadership moved before the call ran | no | yes |
 * | `unavailable` | this manager cannot serve the call, or cannot reach the leader | no | yes |
 * | `unknown-outcome` | leadership or the connection was lost during the call | maybe | after reading the state |
 */
export type ControlErrorCode =
  | "invalid-argument"
  | "not-found"
  | "already-exists"
  | "out-of-sequence"
  | "failed-precondition"
  | "permission-denied"
  | "unimplemented"
  | "no-leader"
  | "unavailable"
  | "unknown-outcome";

const CODES: readonly ControlErrorCode[] = [
  "invalid-argument",
  "not-found",
  "already-exists",
  "out-of-sequence",
  "failed-precondition",
  "permission-denied",
  "unimplemented",
  "no-leader",
  "unavailable",
  "unknown-outcome",
];

/** A {@link ControlError} as plain data, for sending it to another manager. */
export interface ControlErrorData {
  readonly name: "ControlError";
  readonly code: ControlErrorCode;
  readonly message: string;
}

const brand = Symbol.for("@waggle/swarm-manager.ControlError");

/**
 * The error of the control API. `message` is for users. Where Docker has the same error, it uses
 * Docker's text, without the prefix `rpc error: code = … desc = `, which the Engine API adds.
 */
export class ControlError extends Error {
  override readonly name = "ControlError";
  readonly code: ControlErrorCode;

  constructor(code: ControlErrorCode, message: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.code = code;
    Object.defineProperty(this, brand, { value: true });
  }

  toJSON(): ControlErrorData {
    return { name: this.name, code: this.code, message: this.message };
  }

  /**
   * Converts received data back to an error. Accepts anything with a known `code` and a `message`.
   * Everything else becomes `unknown-outcome`, since the call may have run.
   */
  static fromJSON(data: unknown): ControlError {
    const fields = typeof data === "object" && data !== null ? data : {};
    const message: unknown = Reflect.get(fields, "message");
    const text = typeof message === "string" ? message : "the leader failed without a reason";
    const code = CODES.find((known) => known === Reflect.get(fields, "code"));
    return new ControlError(code ?? "unknown-outcome", text, { cause: data });
  }
}

/** The error for a request that is malformed or breaks a rule. */
export function invalid(message: string, options?: { readonly cause?: unknown }): ControlError {
  return new ControlError("invalid-argument", message, options);
}

/** The error for a request that the state of the swarm does not allow. */
export function precondition(message: string): ControlError {
  return new ControlError("failed-precondition", message);
}

/** The error of calls that need a leader while there is none. Begins with Docker's text. */
export function noLeader(options?: { readonly cause?: unknown }): ControlError {
  return new ControlError(
    "no-leader",
    "The swarm does not have a leader. It's possible that too few managers are online. Make sure more than half of the" +
      " managers are online. They then elect one automatically. If this lasts, `swarm-node doctor` shows which do not answer." +
      " Only if most are permanently lost, see `swarm-node init --help`.",
    options,
  );
}

/** Whether `value` is a {@link ControlError}. Works across several copies of this package. */
export function isControlError(value: unknown): value is ControlError {
  return typeof value === "object" && value !== null && Reflect.get(value, brand) === true;
}

/**
 * Converts an error of the store to a {@link ControlError}. Other errors are bugs and are returned
 * unchanged.
 */
export function controlErrorOf(error: unknown): unknown {
  if (!isStoreError(error)) return error;
  const reworded = error.code === "invalid-object" ? describeShapeError(error.cause) : undefined;
  return new ControlError(codeOfStore(error.code), reworded ?? error.message, { cause: error });
}

/** For `.catch` after a write to the store; see {@link controlErrorOf}. */
export function throwAsControlError(error: unknown): never {
  throw controlErrorOf(error);
}

function codeOfStore(code: string): ControlErrorCode {
  switch (code) {
    case "exists":
    case "name-conflict":
      return "already-exists";
    case "not-found":
    case "out-of-sequence":
    case "unknown-outcome":
      return code;
    case "not-leader":
    case "superseded":
      return "no-leader";
    case "busy":
      return "unavailable";
    case "managers-too-old":
      return "failed-precondition";
    default:
      return "invalid-argument";
  }
}

/** `@waggle/compose` parses schema errors at these paths, to find the line in the Compose file. */
const STACK_PATH = /^(?:request\.)?spec\.(?:service|network|secret|config)s\b/;

/** Rewords a schema error for users. Returns `undefined` if the original message must be used. */
export function describeShapeError(error: unknown): string | undefined {
  if (!(error instanceof FieldShapeError) || STACK_PATH.test(error.path)) return undefined;
  const field = error.path.replace(/^request\./, "");
  return `invalid ${settingName(field) ?? "value"}: expected ${error.expected} (field ${field}). Nothing was changed. Correct it and try again.`;
}
