import { certificateOf, issuersOf } from "@waggle/swarm-state/internal";
import type {
  AcmeAccount,
  Certificate,
  CertificateProblem,
  KeyedCertificate,
  View,
} from "@waggle/swarm-state";
import { forAccount, kindOfOrder, orderAllowedAtMs } from "./order-rate-limits.ts";
import { isCertificateNeeded, isPrivateName } from "../../rules/routes/certificate-names.ts";

/** The status of a host name's certificate, with its expiry and any problem. Contains no key. */
export interface CertificateView {
  readonly host: string;
  /**
   * - `pending`: it has no certificate yet.
   * - `temporary`: a public name has one of the swarm's own authority, which browsers do not trust.
   * - `valid`, `expired`: it has one of the right authority.
   */
  readonly state: "pending" | "temporary" | "valid" | "expired";
  readonly issued?:
    | Pick<
        KeyedCertificate,
        "directoryUrl" | "issuerName" | "serial" | "notBeforeMs" | "notAfterMs" | "renewAtMs"
      >
    | undefined;
  /**
   * Why it has none from the ACME authority, or why the renewal fails. `no-authority`: no user has
   * configured one.
   */
  readonly problem?:
    | { readonly cause: CertificateProblem["cause"] | "no-authority"; readonly message: string }
    | undefined;
  /** Whether a route needs it. Otherwise it is not renewed, and is deleted when it expires. */
  readonly isUsed: boolean;
  /** Attempts that failed since the last success. */
  readonly failures: number;
  /** Present during a back-off. */
  readonly nextAttemptMs?: number | undefined;
  /** Whether a renewal that a user asked for is under way. */
  readonly isRequested: boolean;
  /** A human-readable summary of this status. */
  readonly summary: string;
}

export const NO_AUTHORITY = {
  cause: "no-authority",
  message:
    "No ACME authority is set. Set one with `swarm-node certificate authority set letsencrypt`, or with the URL of another.",
} as const;

const ORDER_THROTTLED = {
  cause: "rate-limit",
  message:
    "Its order waits, because the swarm places one a minute to stay within the authority's limits.",
} as const;

/** Describes the automatic certificate of a host name. `nowMs` is the time of the system clock. */
export function describeCertificate(view: View, host: string, nowMs: number): CertificateView {
  const stored = certificateOf(view, host);
  const issued = stored?.issued;
  const isUsed = isCertificateNeeded(view, host);
  const attempts =
    isUsed && !isPrivateName(host)
      ? attemptsOf(stored, issuersOf(view)?.acme, nowMs)
      : { failures: 0, isRequested: isUsed && stored?.isRequested === true };
  const facts = {
    host,
    state: stateOf(host, issued, nowMs),
    issued: issued && withoutKey(issued),
    isUsed,
    ...attempts,
  };
  return { ...facts, summary: summaryOf(facts) };
}

function attemptsOf(
  stored: Certificate | undefined,
  account: AcmeAccount | undefined,
  nowMs: number,
): Pick<CertificateView, "problem" | "failures" | "nextAttemptMs" | "isRequested"> {
  if (account === undefined) return { problem: NO_AUTHORITY, failures: 0, isRequested: false };
  if (stored === undefined) return { failures: 0, isRequested: false };
  const certificate = forAccount(stored, account);
  const { issued, order, problem, failures, nextAttemptMs, isRequested = false } = certificate;
  if (problem !== undefined) {
    // A failing check is repeated much earlier.
    const isWaiting = !problem.isCheckFailing && nextAttemptMs > 0;
    const { cause, message } = problem;
    return {
      problem: { cause, message },
      failures,
      nextAttemptMs: isWaiting ? nextAttemptMs : undefined,
      isRequested,
    };
  }
  const isDue = order === undefined && issued?.directoryUrl !== account.directoryUrl;
  const waits = isDue && orderAllowedAtMs(account, kindOfOrder(certificate)) > nowMs;
  return { problem: waits ? ORDER_THROTTLED : undefined, failures, isRequested };
}

function stateOf(
  host: string,
  issued: KeyedCertificate | undefined,
  nowMs: number,
): CertificateView["state"] {
  if (issued === undefined) return "pending";
  if (issued.directoryUrl === undefined && !isPrivateName(host)) return "temporary";
  return nowMs < issued.notAfterMs ? "valid" : "expired";
}

function withoutKey(issued: KeyedCertificate): CertificateView["issued"] {
  const { directoryUrl, issuerName, serial, notBeforeMs, notAfterMs, renewAtMs } = issued;
  return { directoryUrl, issuerName, serial, notBeforeMs, notAfterMs, renewAtMs };
}

function summaryOf(facts: Omit<CertificateView, "summary">): string {
  const { host, state, issued, isUsed, problem, nextAttemptMs } = facts;
  const sentences = [`${host} ${certificateText(state, issued)}.`];
  if (!isUsed) sentences.push("No route uses it.");
  else if (problem !== undefined) sentences.push(problem.message);
  else if (state === "temporary" || state === "expired") {
    sentences.push("A new one is being ordered.");
  }
  if (nextAttemptMs !== undefined) {
    sentences.push(`The next attempt is at ${timeText(nextAttemptMs)}.`);
  }
  return sentences.join(" ");
}

function certificateText(
  state: CertificateView["state"],
  issued: CertificateView["issued"],
): string {
  if (issued === undefined) return "has no certificate yet";
  if (state === "temporary") {
    return "has only a temporary certificate of the swarm's own authority, which browsers do not trust";
  }
  const issuer =
    issued.directoryUrl === undefined ? "the swarm's own authority" : issued.issuerName;
  const end = state === "valid" ? "valid until" : "which expired at";
  return `has a certificate of ${issuer}, ${end} ${timeText(issued.notAfterMs)}`;
}

/** Formats a time, such as `2027-03-01 12:00 UTC`. */
export function timeText(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 16).replace("T", " ")} UTC`;
}
