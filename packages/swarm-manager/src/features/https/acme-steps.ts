import type {
  AcmeAccount,
  Certificate,
  KeyedCertificate,
  SwarmStore,
  Transaction,
} from "@waggle/swarm-state";
import { backoffMs, certificateOf, issuersOf, withDeadline } from "@waggle/swarm-state/internal";
import type { Clock } from "../../clock.ts";
import type { Logger } from "../../logger.ts";
import type { AcmePort, IssuerPort } from "../../ports/issuer.ts";
import { forAccount, kindOfOrder, orderAllowedAtMs, withOrder } from "./order-rate-limits.ts";
import { checkName } from "./self-check.ts";
import {
  ACME_STEP_MS,
  RENEWAL_INFO_POLL_MS,
  BUSY_PAUSE_MS_MAX,
  CHECK_BACKOFF,
  CHECK_DELAY_MS,
  POLL_BACKOFF,
  POLLS_MAX,
  QUIET_CHECKS_MAX,
  RATE_LIMIT_MS,
} from "./limits.ts";
import {
  afterFailure,
  afterSuccess,
  afterWindow,
  failureOf,
  isUnknownOrder,
  isUrgent,
  withRenewalTime,
  withWindow,
} from "./outcomes.ts";
import type { AcmeFailure } from "./outcomes.ts";
import { writeIssuers } from "./writes.ts";

/** Time for the leader's own check of a name. */
const CHECK_MS = 10_000;
/**
 * For this time after an order, status 404 does not count. Let's Encrypt reads from replicas of its
 * database, which lag.
 */
const REPLICA_LAG_MS = 30_000;

/** The context of one ACME step for one host name. */
export interface AcmeStep {
  readonly store: SwarmStore;
  readonly issuer: IssuerPort;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly newId: () => string;
  /** Aborted when the leadership ends. */
  readonly signal: AbortSignal;
  readonly account: AcmeAccount;
  readonly certificate: Certificate;
  /** How often this leader has just repeated the step. */
  readonly repeats: number;
}

/**
 * The delay in milliseconds before the step is repeated. `undefined` if the stored state determines
 * the next step.
 */
export type RetryDelay = number | undefined;

/**
 * Runs the self-check of the host name, and begins an order by storing its private key. A failing
 * self-check only delays the order.
 */
export async function beginOrder(step: AcmeStep): Promise<RetryDelay> {
  const { store, issuer, certificate, repeats } = step;
  const name = { host: certificate.name, token: step.newId(), thumbprint: step.account.thumbprint };
  const problem = await withDeadline(
    step.clock,
    CHECK_MS,
    (signal) => checkName({ ...name, view: store.view(), issuer, signal }),
    step.signal,
  );
  let retryDelay: RetryDelay;
  await updateCertificate(step, (current, tx, account) => {
    const isRequested = current.isRequested === true;
    const mayOrder =
      problem === undefined ||
      isRequested ||
      (current.problem !== undefined && tx.nowMs >= current.nextAttemptMs);
    if (
      mayOrder &&
      orderAllowedAtMs(account, kindOfOrder(current, problem === undefined)) <= tx.nowMs
    ) {
      writeIssuers(tx, { acme: withOrder(account, tx.nowMs) });
      const order = { key: issuer.createKey(), startedAtMs: tx.nowMs };
      const earlier = current.problem?.isCheckFailing === true ? undefined : current.problem;
      return { ...current, order, problem: problem ?? earlier, nextAttemptMs: 0 };
    }
    retryDelay = backoffMs(repeats, CHECK_BACKOFF);
    // The stored text may be followed by the CA's message.
    // eslint-disable-next-line waggle/codes -- This only avoids writing the same text again.
    if (problem === undefined || current.problem?.message.startsWith(problem.message) === true) {
      return undefined;
    }
    if (current.problem !== undefined) return { ...current, problem };
    return repeats < QUIET_CHECKS_MAX
      ? undefined
      : { ...current, problem, nextAttemptMs: tx.nowMs + CHECK_DELAY_MS };
  });
  return retryDelay;
}

/**
 * Advances an ACME order. Its URL is stored before the CA validates or issues anything, so no
 * leader orders a certificate twice.
 */
export async function advanceOrder(step: AcmeStep): Promise<RetryDelay> {
  const {
    issuer,
    account: { directoryUrl },
    certificate: { name, issued, order },
    repeats,
  } = step;
  if (order === undefined) return undefined;
  const { key, url, startedAtMs } = order;
  if (url === undefined) {
    const replaces = issued?.directoryUrl === directoryUrl ? issued.chain : undefined;
    const created = await attempt(step, (acme) => acme.createOrder([name], replaces));
    if (created.failure !== undefined) return handleFailure(step, created.failure);
    await updateCertificate(step, (current, tx) => ({
      ...current,
      order: { key, url: created.result, startedAtMs: tx.nowMs },
    }));
    return undefined;
  }
  const isOverdue = repeats >= POLLS_MAX;
  const progress = await attempt(step, (acme) =>
    acme.advanceOrder({ url, key, hosts: [name], isOverdue }),
  );
  if (progress.failure !== undefined) return handleFailure(step, progress.failure);
  const { chain, retryAfterMs } = progress.result;
  if (chain === undefined) {
    return isOverdue
      ? handleFailure(step, { message: "the order takes too long" })
      : pollDelayMs(step, retryAfterMs);
  }
  const fresh = withRenewalTime({
    chain,
    key,
    directoryUrl,
    ...issuer.read(chain),
    orderedAtMs: startedAtMs,
    askAtMs: 0,
  });
  // After an urgent renewal, fetch the new certificate's renewal window now. If it is urgent from
  // the start, the pause between renewals then still applies, which prevents an endless loop of
  // orders.
  const next = isUrgent(issued) ? await refreshRenewalWindow(step, fresh) : fresh;
  await updateCertificate(step, (current, tx) => afterSuccess(current, next, tx.nowMs));
  return undefined;
}

export async function pollRenewalWindow(step: AcmeStep): Promise<RetryDelay> {
  const { issued } = step.certificate;
  if (issued === undefined) return undefined;
  const next = await refreshRenewalWindow(step, issued);
  await updateCertificate(step, (current) => afterWindow(current, next));
  return undefined;
}

/** Fetches the CA's current renewal window. Without a response, the renewal time is unchanged. */
function refreshRenewalWindow(step: AcmeStep, issued: KeyedCertificate): Promise<KeyedCertificate> {
  return call(step, (acme) => acme.renewalWindow(issued.chain)).then(
    (window) => withWindow(issued, window, step.clock.now()),
    () => ({ ...issued, askAtMs: step.clock.now() + RENEWAL_INFO_POLL_MS.usual }),
  );
}

function attempt<T>(
  step: AcmeStep,
  work: (acme: AcmePort) => Promise<T>,
): Promise<{ result: T; failure?: undefined } | { failure: AcmeFailure }> {
  return call(step, work).then(
    (result) => ({ result }),
    (error: unknown) => ({ failure: failureOf(error) }),
  );
}

/** Stores the failure, unless it is expected to clear within seconds. */
async function handleFailure(step: AcmeStep, failure: AcmeFailure): Promise<RetryDelay> {
  const { certificate, clock, repeats } = step;
  const { code, retryAfterMs = Infinity } = failure;
  const isBusy =
    (code === "unavailable" || code === "rate-limited") &&
    retryAfterMs <= BUSY_PAUSE_MS_MAX &&
    certificate.failures === 0;
  const isLagging =
    isUnknownOrder(certificate, failure) &&
    clock.now() - (certificate.order?.startedAtMs ?? 0) < REPLICA_LAG_MS;
  if ((isBusy || isLagging) && repeats < POLLS_MAX) return pollDelayMs(step, failure.retryAfterMs);
  await updateCertificate(step, (current, tx) => afterFailure(current, failure, tx.nowMs));
  step.logger.warn(
    { host: certificate.name, reason: failure.message },
    "could not get a certificate; trying again later",
  );
  return undefined;
}

function pollDelayMs({ repeats }: AcmeStep, retryAfterMs = 0): number {
  return Math.max(backoffMs(repeats, POLL_BACKOFF), Math.min(retryAfterMs, RATE_LIMIT_MS.unknown));
}

function call<T>(step: AcmeStep, work: (acme: AcmePort) => Promise<T>): Promise<T> {
  return withDeadline(
    step.clock,
    ACME_STEP_MS,
    async (signal) => work(step.issuer.connect(step.account, signal)),
    step.signal,
  );
}

/** Updates the stored certificate, unless a user has changed the account meanwhile. */
async function updateCertificate(
  { store, signal, certificate, account: { url } }: AcmeStep,
  edit: (current: Certificate, tx: Transaction, account: AcmeAccount) => Certificate | undefined,
): Promise<void> {
  // This manager may be the leader again, and run another step for the name.
  if (signal.aborted) throw new Error("the leadership has ended");
  await store.update((tx) => {
    const [stored, account] = [certificateOf(tx, certificate.name), issuersOf(tx)?.acme];
    if (stored === undefined || account?.url !== url) return;
    const next = edit(forAccount(stored, account), tx, account);
    if (next !== undefined) tx.update(next);
  });
}
