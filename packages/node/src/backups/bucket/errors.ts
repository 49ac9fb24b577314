import { NodeError } from "../../base/errors.ts";

const CREDENTIALS = "Check the credentials and the region";
const FULL = "The bucket may be full: raise its quota, or delete old backups from it";

/** Advice by S3 error code, or else by HTTP status. */
const ADVICE: Readonly<Record<string, string>> = {
  InvalidAccessKeyId: CREDENTIALS,
  SignatureDoesNotMatch: CREDENTIALS,
  AuthorizationHeaderMalformed: CREDENTIALS,
  RequestTimeTooSkewed: "Correct the clock of the machine that sent the request",
  NoSuchBucket: "Create the bucket, or correct its name",
  QuotaExceeded: FULL,
  507: FULL,
  403: "Check the bucket's quota, and that the credentials may list, read, write and delete",
  301: "Use the endpoint of the bucket's region",
  307: "Use the endpoint of the bucket's region",
};

/** A failed request to a bucket. A write without a response may have been carried out. */
export class BucketError extends Error {
  override readonly name = "BucketError";
  /** The S3 error code, or `NoResponse`. */
  readonly code: string;
  /** The HTTP status, or 0 without a complete response. */
  readonly status: number;

  /** @param action - Completes "cannot …". */
  constructor(action: string, reason: string, { code = "NoResponse", status = 0 } = {}) {
    const advice = ADVICE[code] ?? ADVICE[status] ?? "Check the endpoint and the storage service";
    super(`cannot ${action}: ${reason.replace(/\.$/, "")}. ${advice}.`);
    this.code = code;
    this.status = status;
  }
}

/** Whether the same request may succeed a moment later. */
export function isTransient(error: unknown): boolean {
  if (!(error instanceof BucketError)) return false;
  const hasTransientCode = ["RequestTimeout", "InternalError", "SlowDown"].includes(error.code);
  return hasTransientCode || [0, 408, 429, 500, 502, 503, 504].includes(error.status);
}

/** Whether the credentials are valid, but may not do this. */
export function isDenied(error: unknown): boolean {
  return error instanceof BucketError && error.code === "AccessDenied";
}

export function returnsOtherData(cause?: unknown): NodeError {
  const message = "the bucket returned other data than it was sent. Check the storage service.";
  return new NodeError("unavailable", message, { cause });
}

/** For `catch`: accepts only that an object or an upload does not exist. */
export function ignoreAbsent(error: unknown): undefined {
  if (error instanceof BucketError && ["NoSuchKey", "NoSuchUpload"].includes(error.code)) return;
  throw error;
}
