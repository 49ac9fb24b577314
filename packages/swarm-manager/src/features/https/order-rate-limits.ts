import type { AcmeAccount, Certificate } from "@waggle/swarm-state";
import { FAILED_ORDERS_MAX, FAILURE_WINDOW_MS, ORDER_BURSTS, ORDER_INTERVAL_MS } from "./limits.ts";

/** The certificate without the orders and failures of another account. */
export function forAccount(
  certificate: Certificate,
  account: AcmeAccount | undefined,
): Certificate {
  if (certificate.accountUrl === account?.url) return certificate;
  const fresh = { order: undefined, problem: undefined, failedAtMs: undefined };
  return { ...certificate, ...fresh, accountUrl: account?.url, failures: 0, nextAttemptMs: 0 };
}

/**
 * The earliest time at which an order stays within the CA's rate limits for the name. Even a user's
 * request must wait until then.
 */
export function rateLimitedUntilMs({
  problem,
  nextAttemptMs,
  failedAtMs = [],
}: Certificate): number {
  const afterFailures = (failedAtMs.at(-FAILED_ORDERS_MAX) ?? -Infinity) + FAILURE_WINDOW_MS;
  return Math.max(afterFailures, problem?.cause === "rate-limit" ? nextAttemptMs : 0);
}

/**
 * Classifies an order, to select its burst limit in `ORDER_BURSTS`. `isReachable` is the result of
 * the leader's self-check.
 */
export function kindOfOrder(
  certificate: Certificate,
  isReachable = true,
): keyof typeof ORDER_BURSTS {
  const { issued, problem, failedAtMs = [], isRequested } = certificate;
  if (isRequested === true) return "renewal";
  const isFixed = isReachable && problem?.isCheckFailing !== false;
  if (failedAtMs.length > 0 && !isFixed) return "retry";
  if (issued?.directoryUrl !== undefined) return "renewal";
  return isReachable ? "first" : "retry";
}

/** When the account may place the next order of this kind. */
export function orderAllowedAtMs(account: AcmeAccount, kind: keyof typeof ORDER_BURSTS): number {
  return account.ordersUntilMs - (ORDER_BURSTS[kind] - 1) * ORDER_INTERVAL_MS;
}

/** Counts an order. */
export function withOrder(account: AcmeAccount, nowMs: number): AcmeAccount {
  return { ...account, ordersUntilMs: Math.max(account.ordersUntilMs, nowMs) + ORDER_INTERVAL_MS };
}
