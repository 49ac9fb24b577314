import { certificateOf, issuersOf } from "@waggle/swarm-state";
import type { AcmeAccount, Certificate, SwarmStore, Transaction } from "@waggle/swarm-state";
import { backoffMs, withDeadline } from "@waggle/swarm-state/internal";
import type { Clock } from "../../clock.ts";
import type { Logger } from "../../logger.ts";
import type { AcmePort, IssuerPort } from "../../ports/issuer.ts";
import { forAccount, kindOfOrder, orderAllowedAtMs, withOrder } from "./attempts.ts";
import { checkName } from "./check.ts";
import {
  ACME_STEP_MS,
  ASK_MS,
  CHECK_BACKOFF,
  CHECK_DELAY_MS,
  CHECK_MS,
  POLL_BACKOFF,
  POLLS_MAX,
  QUIET_CHECKS_MAX,
  RATE_LIMIT_MS,
} from "./limits.ts";
import { afterFailure, afterSuccess, failureOf, withRenewalTime, withWindow } from "./outcomes.ts";
import type { AcmeFailure } from "./outcomes.ts";
import { writeIssuers } from "./writes.ts";

/** One step for one name. */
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

/** The milliseconds after which the step is repeated. `undefined`: the state says what follows. */
export type Pause = number | undefined;

/** Checks the name, and stores the key of an order. A failing check only delays the order. */
export async function beginOrder(step: AcmeStep): Promise<Pause> {
  const { store, issuer, certificate, repeats } = step;
  const name = { host: certificate.name, token: step.newId(), thumbprint: step.account.thumbprint };
  const problem = await withDeadline(
    step.clock,
    CHECK_MS,
    (signal) => checkName({ ...name, view: store.view(), issuer, signal }),
    step.signal,
  );
  let pause: Pause;
  await change(step, (present, tx, account) => {
    const isRequested = present.isRequested === true;
    const mayOrder =
      problem === undefined ||
      isRequested ||
      (present.problem !== undefined && tx.nowMs >= present.nextAttemptMs);
    if (
      mayOrder &&
      orderAllowedAtMs(account, kindOfOrder(present, problem === undefined)) <= tx.nowMs
    ) {
      writeIssuers(tx, { acme: withOrder(account, tx.nowMs) });
      const order = { key: issuer.createKey(), startedAtMs: tx.nowMs };
      const earlier = present.problem?.isCheckFailing === true ? undefined : present.problem;
      return { ...present, order, problem: problem ?? earlier, nextAttemptMs: 0 };
    }
    pause = backoffMs(repeats, CHECK_BACKOFF);
    // The stored text may go on with that of the authority.
    if (problem === undefined || present.problem?.message.startsWith(problem.message) === true)
      return undefined;
    if (present.problem !== undefined) return { ...present, problem };
    return repeats < QUIET_CHECKS_MAX
      ? undefined
      : { ...present, problem, nextAttemptMs: tx.nowMs + CHECK_DELAY_MS };
  });
  return pause;
}

/** The order's URL is stored before the authority validates or issues anything. So no leader orders a certificate twice. */
export async function advanceOrder(step: AcmeStep): Promise<Pause> {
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
    if (created !== undefined)
      await change(step, (present, tx) => ({
        ...present,
        order: { key, url: created, startedAtMs: tx.nowMs },
      }));
    return undefined;
  }
  const progress = await attempt(step, async (acme) => {
    const result = await acme.advanceOrder({ url, key, hosts: [name] });
    if (result.chain === undefined && repeats >= POLLS_MAX)
      throw new Error("the order takes too long");
    return result;
  });
  if (progress === undefined) return undefined;
  const { chain, retryAfterMs = 0 } = progress;
  if (chain === undefined)
    return Math.max(
      backoffMs(repeats, POLL_BACKOFF),
      Math.min(retryAfterMs, RATE_LIMIT_MS.unknown),
    );
  const fresh = {
    chain,
    key,
    directoryUrl,
    ...issuer.read(chain),
    orderedAtMs: startedAtMs,
    askAtMs: 0,
  };
  await change(step, (present, tx) => afterSuccess(present, withRenewalTime(fresh), tx.nowMs));
  return undefined;
}

/** Without an answer, the time of renewal stays. */
export async function askForWindow(step: AcmeStep): Promise<Pause> {
  const { issued } = step.certificate;
  if (issued === undefined) return undefined;
  const next = await call(step, (acme) => acme.renewalWindow(issued.chain)).then(
    (window) => withWindow(issued, window, step.clock.now()),
    () => ({ ...issued, askAtMs: step.clock.now() + ASK_MS.usual }),
  );
  await change(step, (present) => ({ ...present, issued: next }));
  return undefined;
}

/** Resolves to `undefined` after a failure, which it has stored. */
async function attempt<T>(
  step: AcmeStep,
  work: (acme: AcmePort) => Promise<T>,
): Promise<T | undefined> {
  let failure: AcmeFailure;
  try {
    return await call(step, work);
  } catch (error) {
    failure = failureOf(error);
  }
  await change(step, (present, tx) => afterFailure(present, failure, tx.nowMs));
  step.logger.warn(
    { host: step.certificate.name, reason: failure.message },
    "could not get a certificate; trying again later",
  );
  return undefined;
}

function call<T>(step: AcmeStep, work: (acme: AcmePort) => Promise<T>): Promise<T> {
  return withDeadline(
    step.clock,
    ACME_STEP_MS,
    async (signal) => work(step.issuer.connect(step.account, signal)),
    step.signal,
  );
}

/** Does nothing if a user has changed the account meanwhile. */
async function change(
  { store, signal, certificate, account: { url } }: AcmeStep,
  edit: (present: Certificate, tx: Transaction, account: AcmeAccount) => Certificate | undefined,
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
