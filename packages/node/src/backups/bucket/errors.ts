import { messageOf, NodeError } from "../../base/errors.ts";

const CREDENTIALS = "Check the credentials and the region";
const FULL = "The bucket may be full: raise its quota, or delete old backups from it";

/** Advice by error code, or else by HTTP status. */
const ADVICE: Readonly<Record<string, string>> = {
  InvalidAccessKeyId: CREDENTIALS,
  SignatureDoesNotMatch: CREDENTIALS,
  AuthorizationHeaderMalformed: CREDENTIALS,
  RequestTimeTooSkewed: "Correct the clock of the machine that sent the request",
  NoSuchBucket: "Create the bucket, or correct its name",
  NoSuchUpload: "Check that no lifecycle rule or other program aborts uploads while they run",
  InvalidObjectState:
    "The object is archived. Restore it from the archive with your provider's tools, which can take hours, and try again. " +
    "To avoid this, exclude the backups from lifecycle rules that archive objects",
  EntityTooLarge: "Raise the storage service's limit on the size of objects, or exclude volumes",
  QuotaExceeded: FULL,
  CapExceeded: "Raise the account's cap on storage, downloads or transactions",
  UntrustedCertificate:
    "If a private certificate authority has issued the endpoint's certificate, pass the authority's certificate with --ca-file",
  InvalidCertificate: "Check the endpoint's name, its certificate, and this machine's clock",
  NotTls: "Check whether the endpoint needs http:// instead of https://",
  CutOff:
    "The connection was closed during the upload. Check the bucket's quota, the network, and any proxy's limit on the size of requests",
  Replaced: "Find out who else writes to the bucket, and try again",
  507: FULL,
  413: "Raise the limit on the size of requests in the storage service or its proxy",
  403: "Check the bucket's quota, and that the credentials may list, read and write",
  301: "Use the endpoint of the bucket's region",
  307: "Use the endpoint of the bucket's region",
};

const TRANSIENT_CODES = [
  "NoResponse",
  "CutOff",
  "BadDigest",
  "IncompleteBody",
  "InternalError",
  "OperationAborted",
  "RequestTimeout",
  "ServiceUnavailable",
  "SlowDown",
];
/** Not implemented, HTTP version not supported, and insufficient storage. */
const LASTING_SERVER_STATUSES = [501, 505, 507];

const DENIAL_CODES = [
  "AccessDenied",
  "MethodNotAllowed",
  "ObjectLockedByBucketPolicy",
  "RetentionPolicyNotMet",
];

/** A failed request to a bucket. A write without a response may have been carried out. */
export class BucketError extends Error {
  override readonly name = "BucketError";
  /** The S3 error code, `Unknown` if the response has none, or one of ours such as `NoResponse`. */
  readonly code: string;
  /** The HTTP status of a refusal, or else 0. */
  readonly status: number;

  /** @param action - Completes "cannot …". */
  constructor(action: string, reason: string, { code = "NoResponse", status = 0 } = {}) {
    const advice = ADVICE[code] ?? ADVICE[status] ?? "Check the endpoint and the storage service";
    super(`cannot ${action}: ${reason.replace(/\.$/, "")}. ${advice}.`);
    this.code = code;
    this.status = status;
  }
}

export function notS3(action: string): BucketError {
  return new BucketError(action, "the response is not that of an S3 service", { code: "NotS3" });
}

/** Describes an error of Node's sockets, DNS or TLS. */
export function connectionError(action: string, error: unknown): BucketError {
  // If all addresses of a name fail, Node's own error has no message.
  const cause: unknown = error instanceof AggregateError ? error.errors[0] : error;
  const { code = "", syscall } = cause as NodeJS.ErrnoException;
  const describe = (kind: string, reason = messageOf(cause)) =>
    new BucketError(action, reason, { code: kind });
  if (/SELF_SIGNED|^UNABLE_TO_(GET_ISSUER|VERIFY)|^CERT_(SIGNATURE|UNTRUSTED)/.test(code)) {
    // Node appends advice about its own flags.
    return describe("UntrustedCertificate", messageOf(cause).split(";")[0]);
  }
  if (/CERT_|^INVALID_(CA|PURPOSE)$/.test(code)) return describe("InvalidCertificate");
  if (code === "EPROTO") return describe("NotTls", "the TLS handshake failed");
  return describe(syscall === "write" ? "CutOff" : "NoResponse");
}

/** Whether the same request may succeed later. */
export function isTransient(error: unknown): boolean {
  if (!(error instanceof BucketError)) return false;
  const { code, status } = error;
  if (TRANSIENT_CODES.includes(code) || status === 408 || status === 429) return true;
  return status >= 500 && !LASTING_SERVER_STATUSES.includes(status);
}

/**
 * Whether something other than an S3 service has answered. At first, that means a wrong endpoint.
 * Later, it means a proxy whose service is down.
 */
export function isFromStranger(error: unknown): boolean {
  if (!(error instanceof BucketError)) return false;
  const { code, status } = error;
  return code === "NotS3" || code === "NotTls" || (code === "Unknown" && status === 404);
}

/** Whether the credentials are valid, but may not do this. */
export function isDenied(error: unknown): boolean {
  if (!(error instanceof BucketError)) return false;
  const { code, status } = error;
  return DENIAL_CODES.includes(code) || (code === "Unknown" && [403, 405].includes(status));
}

export function hasCode(error: unknown, ...codes: readonly string[]): boolean {
  return error instanceof BucketError && codes.includes(error.code);
}

export function returnsOtherData(cause?: unknown): NodeError {
  const message = "the bucket returned other data than it was sent. Check the storage service.";
  return new NodeError("unavailable", message, { cause });
}

/** For `catch`: accepts only that an object or an upload does not exist. */
export function ignoreAbsent(error: unknown): undefined {
  if (hasCode(error, "NoSuchKey", "NoSuchUpload")) return;
  throw error;
}
