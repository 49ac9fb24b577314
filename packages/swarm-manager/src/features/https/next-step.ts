import { certificateOf, issuersOf } from "@waggle/swarm-state/internal";
import type { AcmeAccount, Certificate, KeyedCertificate, View } from "@waggle/swarm-state";
import {
  forAccount,
  rateLimitedUntilMs,
  kindOfOrder,
  orderAllowedAtMs,
} from "./order-rate-limits.ts";
import { CERTIFICATES_MAX } from "./limits.ts";
import { isCertificateNeeded, isPrivateName } from "../../rules/routes/certificate-names.ts";

/**
 * - `remove`: deletes a certificate that no route needs.
 * - `issue`: issues one of the swarm's own authority.
 * - `begin`: checks the name, and stores the key of an order.
 * - `advance`: does what the order needs next.
 * - `ask`: asks the authority when to renew.
 */
export type CertificateAction = "remove" | "issue" | "begin" | "advance" | "ask";

export interface Step {
  readonly action: CertificateAction;
  /** When the step is due, by the clock of the replicated state. */
  readonly atMs: number;
  /** Whether the name has a problem. Other names go first. */
  readonly isFailing?: boolean;
}

/**
 * The current time by two clocks. The clock of the replicated state measures delays, and never goes
 * back. The system clock says whether a certificate is valid.
 */
export interface ClockReadings {
  readonly stateMs: number;
  readonly systemMs: number;
}

/** What is due next for a host name. It follows from the state alone. */
export function nextStep(view: View, host: string, times: ClockReadings): Step | undefined {
  const stored = certificateOf(view, host);
  if (!isCertificateNeeded(view, host)) {
    if (stored === undefined) return undefined;
    const isKept = stored.issued !== undefined && view.count("certificate") <= CERTIFICATES_MAX;
    return { action: "remove", atMs: isKept ? inStateTime(stored.issued.notAfterMs, times) : 0 };
  }
  if (stored?.issued === undefined) return { action: "issue", atMs: 0 };
  const { issued } = stored;
  const { acme, exposedUntilMs = 0 } = issuersOf(view) ?? {};
  const account = isPrivateName(host) ? undefined : acme;
  const renewalMs = issued.orderedAtMs < exposedUntilMs ? 0 : renewalTime(issued, times);
  const steps: Step[] = [];
  if (issued.directoryUrl === undefined) {
    const isRequested = stored.isRequested === true && isPrivateName(host);
    // A leader whose clock was ahead may have issued a certificate that is not valid yet.
    const isDue = isRequested || times.systemMs < issued.notBeforeMs;
    steps.push({ action: "issue", atMs: isDue ? 0 : renewalMs });
  }
  if (account !== undefined) {
    steps.push(orderStep(forAccount(stored, account), account, renewalMs));
    if (issued.askAtMs !== undefined && issued.directoryUrl === account.directoryUrl) {
      steps.push({ action: "ask", atMs: issued.askAtMs });
    }
  }
  return (
    steps.find(({ atMs }) => atMs <= times.stateMs) ?? steps.sort((a, b) => a.atMs - b.atMs)[0]
  );
}

function orderStep(certificate: Certificate, account: AcmeAccount, renewalMs: number): Step {
  const { issued, order, problem, nextAttemptMs, isRequested } = certificate;
  const isFailing = problem !== undefined && isRequested !== true;
  if (order !== undefined) return { action: "advance", atMs: nextAttemptMs, isFailing };
  const isFromCurrentCa = issued?.directoryUrl === account.directoryUrl;
  const dueMs = isFromCurrentCa && isRequested !== true && problem === undefined ? renewalMs : 0;
  // A failing check is repeated during the back-off.
  const backoffMs = problem?.isCheckFailing === true ? 0 : nextAttemptMs;
  const allowedMs = orderAllowedAtMs(account, kindOfOrder(certificate));
  const atMs = Math.max(dueMs, backoffMs, rateLimitedUntilMs(certificate), allowedMs);
  return { action: "begin", atMs, isFailing };
}

/**
 * Returns when to renew: by the system clock, or by the certificate's age if that clock is behind.
 */
function renewalTime(issued: KeyedCertificate, times: ClockReadings): number {
  const byAge = issued.orderedAtMs + (issued.renewAtMs - issued.notBeforeMs);
  return Math.min(inStateTime(issued.renewAtMs, times), byAge);
}

function inStateTime(ms: number, { stateMs, systemMs }: ClockReadings): number {
  return stateMs + (ms - systemMs);
}
