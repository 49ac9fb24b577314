/**
 * Codes of {@link StoreError}:
 *
 * | code | cause | state changed | retry |
 * | --- | --- | --- | --- |
 * | `exists` | an object of that kind has the id, or the unique key | no | with another one |
 * | `name-conflict` | another object of that kind has the name | no | with another name |
 * | `address-conflict` | another object has the address in the network | no | with another address |
 * | `managers-too-old` | some managers run a release that does not understand the object | no | after updating them |
 * | `not-found` | the object does not exist, or was deleted | no | no |
 * | `out-of-sequence` | the object changed since it was read | no | yes, after reading it again |
 * | `invalid-object` | a field is missing or has the wrong type | no | no |
 * | `misuse` | API misuse, e.g. a transaction used after its end, nested or asynchronous | no | no |
 * | `too-large` | a limit of `limits.ts` | no | in smaller parts |
 * | `quota-exceeded` | the write would grow an object store beyond its quota | no | after deleting objects |
 * | `lease-ended` | the lease has expired, or was revoked or given up | no | with a new lease |
 * | `members-too-old` | not all members of an object store are known to support leases | no | after updating them |
 * | `busy` | too many transactions in flight | no | yes, later |
 * | `not-leader` | this manager is not the leader, or the log refused the entry | no | yes, on the leader |
 * | `superseded` | another entry, which the transaction had not seen, was committed first | no | yes |
 * | `unknown-outcome` | leadership was lost while the entry was in flight | maybe | after reading the state |
 * | `unavailable` | no leader or majority was reached in time, the member has stopped, or the caller aborted | no | yes |
 * | `unreadable` | a migration or an index failed on a stored object, or the program cannot read or write its newer format | no | with a corrected program |
 * | `damaged` | a log entry or snapshot cannot be decoded or does not fit the state | no | no |
 */
export type StoreErrorCode =
  | "exists"
  | "name-conflict"
  | "address-conflict"
  | "managers-too-old"
  | "not-found"
  | "out-of-sequence"
  | "invalid-object"
  | "misuse"
  | "too-large"
  | "busy"
  | "not-leader"
  | "superseded"
  | "unknown-outcome"
  | "unavailable"
  | "unreadable"
  | "damaged"
  | "quota-exceeded"
  | "lease-ended"
  | "members-too-old";

const STORE_ERROR = Symbol.for("@waggle/swarm-state.StoreError");

/**
 * Every error of the store. {@link StoreErrorCode} says for each `code` whether the state changed
 * and whether to retry.
 */
export class StoreError extends Error {
  override readonly name = "StoreError";
  readonly code: StoreErrorCode;

  constructor(code: StoreErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    Object.defineProperty(this, STORE_ERROR, { value: true });
  }
}

/** Whether `error` is a {@link StoreError}. Works across several copies of this package. */
export function isStoreError(error: unknown): error is StoreError {
  return typeof error === "object" && error !== null && STORE_ERROR in error;
}
