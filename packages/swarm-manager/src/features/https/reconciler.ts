import type { Change, View } from "@waggle/swarm-state";
import {
  type BackoffRange,
  certificateOf,
  issuersOf,
  type QueuePosition,
  STACK_LABEL,
} from "@waggle/swarm-state/internal";
import type { LeaderContext, LeaderReconciler, ExplainSubject } from "../../loop/reconcilers.ts";
import type { IssuerPort } from "../../ports/issuer.ts";
import { advanceOrder, pollRenewalWindow, beginOrder, type RetryDelay } from "./acme-steps.ts";
import { forAccount } from "./order-rate-limits.ts";
import { CERTIFICATE_STEPS_MAX, CHECK_BACKOFF, CERTIFICATE_RESYNC_MS } from "./limits.ts";
import { allHosts, certificateHostsOf } from "../../rules/routes/certificate-names.ts";
import { releasedRoutePorts } from "../../rules/released-ports.ts";
import { findStack } from "../../rules/stack-members.ts";
import { type CertificateAction, nextStep, type Step } from "./next-step.ts";
import { issueOwn } from "./writes.ts";

/** How often a name whose order waits for the removal of a proxy is looked at again. */
const PORT_POLL_MS = 1_000;

const ACME_STEPS = { begin: beginOrder, advance: advanceOrder, ask: pollRenewalWindow };

/**
 * Gets and renews the certificates of routes, if this manager has an issuer. A key is a host name.
 */
export function createHttpsReconciler(context: LeaderContext): LeaderReconciler | undefined {
  const { issuer } = context;
  return issuer && new HttpsReconciler({ ...context, issuer });
}

class HttpsReconciler implements LeaderReconciler {
  readonly name = "https";
  readonly parallelMax: number = CERTIFICATE_STEPS_MAX;
  readonly resyncMs: number = CERTIFICATE_RESYNC_MS;
  readonly retry: BackoffRange = CHECK_BACKOFF;
  readonly #context: LeaderContext & { readonly issuer: IssuerPort };
  /** Counts the repeated polls and checks of each host name. They are not written to the state. */
  readonly #repeated = new Map<
    string,
    { action: CertificateAction; count: number; atMs: number }
  >();

  constructor(context: LeaderContext & { readonly issuer: IssuerPort }) {
    this.#context = context;
  }

  describe(host: string): string {
    return `update the certificate of ${host}`;
  }

  concerns(host: string, { services }: ExplainSubject): boolean {
    return services.some((service) => certificateHostsOf(service).has(host));
  }

  allKeys(view: View): Iterable<string> {
    return allHosts(view);
  }

  keysOf(change: Change, view: View): Iterable<string> {
    const { object } = change;
    const previous = change.type === "update" ? change.previous : undefined;
    if (object.kind === "service") {
      return [
        ...(previous?.kind === "service" ? certificateHostsOf(previous) : []),
        ...certificateHostsOf(object),
      ];
    }
    if (object.kind === "certificate") {
      if (object.isRequested === true) this.#repeated.delete(object.name);
      return [object.name];
    }
    if (object.kind !== "issuers") return [];
    if (previous?.kind === "issuers" && previous.acme?.url !== object.acme?.url) {
      this.#repeated.clear();
    }
    return allHosts(view);
  }

  /**
   * Assigns a queue lane and priority. Steps without the network have their own lane, so a slow
   * authority delays none of them. Orders under way go first, and names with a problem last.
   */
  placeOf(host: string, view: View): QueuePosition {
    const { action = "remove", isFailing = false } = this.#nextStep(view, host) ?? {};
    const rank = (isFailing ? 2 : 0) + (action === "advance" ? 0 : 1);
    return { lane: action in ACME_STEPS ? "network" : "local", rank };
  }

  async reconcile(host: string, signal: AbortSignal): Promise<number | undefined> {
    const { store, clock } = this.#context;
    const step = this.#nextStep(store.view(), host);
    if (this.#repeated.get(host)?.action !== step?.action) this.#repeated.delete(host);
    if (step === undefined) return undefined;
    const { count = 0, atMs = 0 } = this.#repeated.get(host) ?? {};
    const dueMs = Math.max(step.atMs, atMs);
    if (dueMs > clock.now()) return dueMs;
    const { action } = step;
    if (action === "begin" && awaitsPort(store.view(), host)) return clock.now() + PORT_POLL_MS;
    const retryDelay = await this.#runAction(host, action, count, signal);
    if (retryDelay === undefined) this.#repeated.delete(host);
    else this.#repeated.set(host, { action, count: count + 1, atMs: clock.now() + retryDelay });
    return clock.now();
  }

  async #runAction(
    host: string,
    action: CertificateAction,
    repeats: number,
    signal: AbortSignal,
  ): Promise<RetryDelay> {
    const { store, issuer, newId } = this.#context;
    if (action === "issue" || action === "remove") {
      await store.update((tx) => {
        const stored = certificateOf(tx, host);
        // A write that is still in flight may have added a route.
        if (this.#nextStep(tx, host)?.action !== action) return;
        if (action === "issue") issueOwn(tx, host, issuer, newId);
        else if (stored !== undefined) tx.delete("certificate", stored.id);
      });
      return undefined;
    }
    const [stored, account] = [certificateOf(store.view(), host), issuersOf(store.view())?.acme];
    if (stored === undefined || account === undefined) return undefined;
    const certificate = forAccount(stored, account);
    return ACME_STEPS[action]({ ...this.#context, signal, account, certificate, repeats });
  }

  #nextStep(view: View, host: string): Step | undefined {
    const { clock, systemClock } = this.#context;
    return nextStep(view, host, { stateMs: clock.now(), systemMs: systemClock.now() });
  }
}

/**
 * Whether the deployment that routes the host name still has to remove a proxy. That proxy would
 * answer the check of the name, and the failure would delay the order.
 */
function awaitsPort(view: View, host: string): boolean {
  return [...view.listBy("service", "host", host)].some(
    ({ spec }) =>
      releasedRoutePorts(view, findStack(view, spec.labels[STACK_LABEL] ?? "")).length > 0,
  );
}
