import type { Certificate, CertificateProblem, KeyedCertificate } from "@waggle/swarm-state";
import { backoffMs } from "@waggle/swarm-state/internal";
import type { AcmePort } from "../../ports/issuer.ts";
import { rateLimitedUntilMs } from "./order-rate-limits.ts";
import {
  RENEWAL_INFO_POLL_MS,
  FAILURE_WINDOW_MS,
  ORDER_AGE_MS_MAX,
  ORDER_BACKOFF_MS,
  RATE_LIMIT_MS,
  RENEWAL_PAUSE_MS,
  UNAVAILABLE_BACKOFF,
} from "./limits.ts";

/** An error of {@link AcmePort}. */
export interface AcmeFailure {
  readonly message: string;
  readonly code?: string;
  readonly type?: string;
  readonly status?: number | undefined;
  readonly retryAfterMs?: number | undefined;
}

/** The ACME problem types for a failed challenge fetch. */
const VALIDATION_CAUSES: ReadonlyMap<string | undefined, "dns" | "connection"> = new Map([
  ["dns", "dns"],
  ["connection", "connection"],
  ["tls", "connection"],
  ["unauthorized", "connection"],
  ["incorrectResponse", "connection"],
]);

export function failureOf(error: unknown): AcmeFailure {
  return error instanceof Error ? error : { message: String(error) };
}

/** The authority's text, as the end of a sentence. A link at its end gets no dot. */
export function detailOf({ message }: AcmeFailure): string {
  // eslint-disable-next-line waggle/codes -- This only chooses the punctuation.
  return /https:\/\/\S+$/.test(message) ? message : `${message.replace(/\.$/, "")}.`;
}

/** Schedules the renewal after two thirds of the validity. */
export function withRenewalTime(issued: Omit<KeyedCertificate, "renewAtMs">): KeyedCertificate {
  return { ...issued, renewAtMs: timeAtValidityFraction(issued, 2 / 3) };
}

/**
 * Picks a renewal time within the CA's window. It is derived from the serial number, so that it is
 * stable.
 */
export function withWindow(
  issued: KeyedCertificate,
  window: Awaited<ReturnType<AcmePort["renewalWindow"]>>,
  nowMs: number,
): KeyedCertificate {
  if (window === undefined) return { ...issued, askAtMs: undefined };
  const { startMs, endMs, retryAfterMs = RENEWAL_INFO_POLL_MS.usual } = window;
  const share = Number.parseInt(issued.serial.slice(-4), 16) / 0x10000;
  const renewAtMs = Math.min(
    Math.round(startMs + share * (endMs - startMs)),
    timeAtValidityFraction(issued, 0.8),
  );
  return {
    ...issued,
    renewAtMs,
    askAtMs:
      nowMs + Math.min(Math.max(retryAfterMs, RENEWAL_INFO_POLL_MS.min), RENEWAL_INFO_POLL_MS.max),
  };
}

/**
 * Whether the authority wants a renewal far earlier than usual, as after a revocation. The result
 * does not depend on the swarm's clocks.
 */
export function isUrgent(issued: KeyedCertificate | undefined): boolean {
  return issued !== undefined && issued.renewAtMs < timeAtValidityFraction(issued, 1 / 3);
}

/**
 * Applies a new renewal window. The pause after a success ends when the renewal becomes urgent. The
 * back-off after a failure stays.
 */
export function afterWindow(certificate: Certificate, issued: KeyedCertificate): Certificate {
  const endsPause =
    certificate.problem === undefined && isUrgent(issued) && !isUrgent(certificate.issued);
  return { ...certificate, issued, ...(endsPause && { nextAttemptMs: 0 }) };
}

export function afterSuccess(
  certificate: Certificate,
  issued: KeyedCertificate,
  nowMs: number,
): Certificate {
  const pauseMs = Math.min(RENEWAL_PAUSE_MS, (issued.notAfterMs - issued.notBeforeMs) / 4);
  return {
    ...certificate,
    issued,
    order: undefined,
    problem: undefined,
    isRequested: undefined,
    failures: 0,
    failedAtMs: certificate.failedAtMs?.filter((ms) => nowMs - ms < FAILURE_WINDOW_MS),
    nextAttemptMs: issued.orderedAtMs + pauseMs,
  };
}

/**
 * Records a failed attempt. Keeps the current certificate, and the order if it may still succeed.
 * While that order is open, no other order may name the certificate in the ACME field `replaces`.
 */
export function afterFailure(
  certificate: Certificate,
  failure: AcmeFailure,
  nowMs: number,
): Certificate {
  const { order, failures, failedAtMs = [] } = certificate;
  const failed = {
    ...certificate,
    problem: problemOf(certificate, failure),
    failures: failures + 1,
    isRequested: undefined,
  };
  const isExpired = isUnknownOrder(certificate, failure);
  const mayContinue =
    order?.url !== undefined && nowMs - order.startedAtMs < ORDER_AGE_MS_MAX && !isExpired;
  if ((failure.code === "refused" && !isExpired) || failure.code === "order-failed") {
    const times = [...failedAtMs, nowMs].slice(-ORDER_BACKOFF_MS.length);
    const nextAttemptMs = nowMs + (ORDER_BACKOFF_MS[times.length - 1] ?? 0);
    // An order stays ready if a CAA record forbids its finalization.
    const isOpen = mayContinue && failure.code === "refused" && failure.type === "caa";
    const next = { ...failed, order: isOpen ? order : undefined, failedAtMs: times, nextAttemptMs };
    return { ...next, nextAttemptMs: Math.max(nextAttemptMs, rateLimitedUntilMs(next)) };
  }
  const isLimited = failure.code === "rate-limited";
  const { retryAfterMs = isLimited ? RATE_LIMIT_MS.unknown : 0 } = failure;
  const askedMs = Math.min(retryAfterMs, isLimited ? RATE_LIMIT_MS.max : UNAVAILABLE_BACKOFF.maxMs);
  const nextAttemptMs = nowMs + Math.max(backoffMs(failures, UNAVAILABLE_BACKOFF), askedMs);
  return { ...failed, order: mayContinue ? order : undefined, nextAttemptMs };
}

/**
 * Whether the CA no longer knows the order. Let's Encrypt responds with status 404 for an order or
 * an authorization that has expired.
 */
export function isUnknownOrder({ order }: Certificate, { status }: AcmeFailure): boolean {
  return order?.url !== undefined && status === 404;
}

function problemOf(certificate: Certificate, failure: AcmeFailure): CertificateProblem {
  const checked = certificate.problem;
  const problem = (
    cause: CertificateProblem["cause"],
    start: string,
    advice = "",
  ): CertificateProblem => ({
    cause,
    message: `${start}: ${detailOf(failure)}${advice}`,
    isCheckFailing: false,
  });
  const { code, type, message } = failure;
  const cause = code === "order-failed" ? VALIDATION_CAUSES.get(type) : undefined;
  if (cause !== undefined && checked?.isCheckFailing === true) {
    return {
      ...checked,
      message: `${checked.message} The authority reports: ${detailOf(failure)}`,
    };
  }
  if (cause !== undefined) {
    return problem(cause, "The authority could not fetch the challenge from port 80");
  }
  // Let's Encrypt reports it as a limit. But a user ends the pause, and may then renew immediately.
  // eslint-disable-next-line waggle/codes -- This is a text of the authority.
  if (code === "rate-limited" && message.includes("/unpause?")) {
    return problem("refused", "The authority has paused the name after many failures");
  }
  if (code === "rate-limited") return problem("rate-limit", "A limit of the authority is reached");
  if (isUnknownOrder(certificate, failure)) return problem("authority", "The order has expired");
  // eslint-disable-next-line waggle/codes -- This is a text of the authority.
  const isDeactivated = type === "unauthorized" && /\baccount\b/i.test(message);
  if (isDeactivated || type === "accountDoesNotExist" || type === "userActionRequired") {
    return problem("refused", "The authority refuses the account", " Set the authority again.");
  }
  if (code === "refused" || type === "caa") {
    return problem("refused", "The authority refuses the order");
  }
  return problem(
    "authority",
    code === "order-failed" ? "The order failed" : "The authority is unavailable",
  );
}

function timeAtValidityFraction(
  { notBeforeMs, notAfterMs }: Omit<KeyedCertificate, "renewAtMs">,
  share: number,
): number {
  return Math.round(notBeforeMs + share * (notAfterMs - notBeforeMs));
}
