/**
 * Codes of {@link TestClusterError}. `unreachable` and `closed`: errors of the simulated network,
 * for the node · `timeout`: virtual time ran out before a condition was true · `not-running`: the
 * member does not run · `violation`: a checker found violations; the message lists them.
 */
export type TestClusterErrorCode =
  | "unreachable"
  | "closed"
  | "timeout"
  | "not-running"
  | "violation";

/** The error class of simulated clusters. */
export class TestClusterError extends Error {
  override readonly name = "TestClusterError";
  readonly code: TestClusterErrorCode;

  constructor(code: TestClusterErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}
