import { certificateOf, issuersOf } from "@waggle/swarm-state";
import type { CertificateProblem, KeyedCertificate, View } from "@waggle/swarm-state";
import { isPrivateName } from "./names.ts";

/** What a host name has, until when, and why not. It contains no key. */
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
  /** Why it has none from the ACME authority, or why the renewal fails. `no-authority`: no user has named one. */
  readonly problem?:
    | { readonly cause: CertificateProblem["cause"] | "no-authority"; readonly message: string }
    | undefined;
  /** Orders that failed since the last success. */
  readonly failures: number;
  /** Present after a failed attempt. */
  readonly nextAttemptMs?: number | undefined;
  /** Whether a renewal that a user asked for is under way. */
  readonly isRequested: boolean;
  /** All of this in sentences. */
  readonly summary: string;
}

const NO_AUTHORITY = {
  cause: "no-authority",
  message:
    "No ACME authority is set. Set one with `swarm-node certificate authority set URL --accept-terms`.",
} as const;

/** Describes the automatic certificate of a host name. `nowMs` is the time of the system clock. */
export function describeCertificate(view: View, host: string, nowMs: number): CertificateView {
  const {
    issued,
    problem,
    failures = 0,
    nextAttemptMs,
    isRequested,
  } = certificateOf(view, host) ?? {};
  const lacksAuthority = !isPrivateName(host) && issuersOf(view)?.acme === undefined;
  const facts = {
    host,
    state: stateOf(host, issued, nowMs),
    issued: issued && withoutKey(issued),
    problem: lacksAuthority ? NO_AUTHORITY : problem,
    failures,
    nextAttemptMs: problem && !lacksAuthority ? nextAttemptMs : undefined,
    isRequested: isRequested === true,
  };
  return { ...facts, summary: summaryOf(facts) };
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
  const { host, state, issued, problem, nextAttemptMs } = facts;
  const sentences = [`${host} ${whatItHas(state, issued)}.`];
  if (problem !== undefined) sentences.push(problem.message);
  else if (state === "temporary" || state === "expired")
    sentences.push("A new one is being ordered.");
  if (nextAttemptMs !== undefined)
    sentences.push(`The next attempt is at ${timeText(nextAttemptMs)}.`);
  return sentences.join(" ");
}

function whatItHas(state: CertificateView["state"], issued: CertificateView["issued"]): string {
  if (issued === undefined) return "has no certificate yet";
  if (state === "temporary")
    return "has only a temporary certificate of the swarm's own authority, which browsers do not trust";
  const issuer =
    issued.directoryUrl === undefined ? "the swarm's own authority" : issued.issuerName;
  const end = state === "valid" ? "valid until" : "which expired at";
  return `has a certificate of ${issuer}, ${end} ${timeText(issued.notAfterMs)}`;
}

/** `2027-03-01 12:00 UTC` */
export function timeText(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 16).replace("T", " ")} UTC`;
}
