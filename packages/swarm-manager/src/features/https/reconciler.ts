import { certificateOf, type ChangeEvent, issuersOf, type SwarmStore } from "@waggle/swarm-state";
import type { Clock } from "../../clock.ts";
import type { Logger } from "../../logger.ts";
import type { IssuerPort } from "../../ports/issuer.ts";
import { advanceOrder, askForWindow, beginOrder, doubled, type Pause } from "./acme-steps.ts";
import { forAccount } from "./attempts.ts";
import {
  CERTIFICATE_STEPS_MAX,
  NAMES_PER_TURN_MAX,
  REPEAT_MS,
  SURVEY_INTERVAL_MS,
} from "./limits.ts";
import { allHosts, hostsOf } from "./names.ts";
import { type Action, nextStep, type Step, type Times } from "./next-step.ts";
import { issueOwn } from "./writes.ts";

export interface CertificateReconcilerOptions {
  readonly store: SwarmStore;
  readonly issuer: IssuerPort;
  /** The state's clock. */
  readonly clock: Clock;
  readonly systemClock: Pick<Clock, "now">;
  readonly newId: () => string;
  readonly logger: Logger;
}

const ACME_STEPS = { begin: beginOrder, advance: advanceOrder, ask: askForWindow };

/** Gets and renews the certificates of routes. Runs only on the leader; the next one continues from the state. */
export function createCertificateReconciler(options: CertificateReconcilerOptions): {
  start(): void;
  stop(): void;
} {
  let term: Term | undefined;
  return {
    start: () => void (term ??= new Term(options)),
    stop: () => {
      term?.end();
      term = undefined;
    },
  };
}

/** The work of one leadership. Each name has at most one step under way. */
class Term {
  readonly #options: CertificateReconcilerOptions;
  readonly #unsubscribe: () => void;
  /** All of these are by host name. */
  readonly #changed = new Set<string>();
  readonly #planned = new Map<string, Step>();
  readonly #running = new Map<string, { action: Action; abort: AbortController }>();
  /** Polls and checks are repeated without a write. */
  readonly #repeated = new Map<string, { action: Action; count: number; atMs: number }>();
  #surveyAtMs = -Infinity;
  #timer: { readonly atMs: number; readonly cancel: () => void } | undefined;

  constructor(options: CertificateReconcilerOptions) {
    this.#options = options;
    this.#unsubscribe = options.store.subscribe((event) => this.#note(event));
    this.#wakeIn(0);
  }

  end(): void {
    this.#unsubscribe();
    this.#timer?.cancel();
    for (const { abort } of this.#running.values()) abort.abort();
  }

  #note({ changes, restored }: ChangeEvent): void {
    if (restored) this.#surveyAtMs = -Infinity;
    for (const change of changes) {
      const { object } = change;
      const previous = change.type === "update" ? change.previous : undefined;
      if (object.kind === "issuers") {
        this.#surveyAtMs = -Infinity;
        if (previous?.kind === "issuers" && previous.acme?.url !== object.acme?.url)
          this.#repeated.clear();
      } else if (object.kind === "certificate") {
        this.#changed.add(object.name);
        if (object.isRequested === true) this.#repeated.delete(object.name);
      } else if (object.kind === "service") {
        const before = previous?.kind === "service" ? hostsOf(previous) : [];
        for (const host of [...before, ...hostsOf(object)]) this.#changed.add(host);
      }
    }
    if (this.#changed.size > 0 || this.#surveyAtMs === -Infinity) this.#wakeIn(0);
  }

  #wakeIn(delayMs: number): void {
    const { clock } = this.#options;
    const atMs = clock.now() + delayMs;
    if (this.#timer !== undefined && this.#timer.atMs <= atMs) return;
    this.#timer?.cancel();
    const cancel = clock.setTimer(delayMs, () => {
      this.#timer = undefined;
      this.#plan();
      this.#startSteps();
    });
    this.#timer = { atMs, cancel };
  }

  #plan(): void {
    const view = this.#options.store.view();
    const times = this.#times();
    if (this.#surveyAtMs <= times.stateMs) {
      this.#surveyAtMs = times.stateMs + SURVEY_INTERVAL_MS;
      for (const host of [...this.#planned.keys(), ...allHosts(view)]) this.#changed.add(host);
    }
    let left = NAMES_PER_TURN_MAX;
    for (const host of this.#changed) {
      if (left-- === 0) break;
      this.#changed.delete(host);
      const step = nextStep(view, host, times);
      const repeated = this.#repeated.get(host);
      if (repeated?.action !== step?.action) this.#repeated.delete(host);
      if (step === undefined) this.#planned.delete(host);
      else
        this.#planned.set(host, {
          ...step,
          atMs: Math.max(step.atMs, this.#repeated.get(host)?.atMs ?? 0),
        });
    }
    if (this.#changed.size > 0) this.#wakeIn(0);
  }

  #startSteps(): void {
    const nowMs = this.#options.clock.now();
    let nextMs = this.#surveyAtMs;
    const due: [string, Step][] = [];
    for (const entry of this.#planned) {
      const [host, { atMs }] = entry;
      if (atMs > nowMs) nextMs = Math.min(nextMs, atMs);
      else if (!this.#running.has(host) && !this.#changed.has(host)) due.push(entry);
    }
    // Steps without the network have their own places, so a slow authority delays none of them.
    const used = { local: 0, network: 0 };
    for (const { action } of this.#running.values()) used[placeOf(action)]++;
    for (const [host, { action }] of due.sort(
      ([, a], [, b]) => rankOf(a) - rankOf(b) || a.atMs - b.atMs,
    ))
      if (used[placeOf(action)]++ < CERTIFICATE_STEPS_MAX) void this.#run(host, action);
    if (this.#planned.size > 0) this.#wakeIn(Math.max(0, nextMs - nowMs));
  }

  /** Never rejects. */
  async #run(host: string, action: Action): Promise<void> {
    const { clock, logger } = this.#options;
    const abort = new AbortController();
    const repeats = this.#repeated.get(host)?.count ?? 0;
    this.#running.set(host, { action, abort });
    const pause = await this.#carryOut(host, action, repeats, abort.signal).catch(
      (error: unknown) => {
        if (!abort.signal.aborted)
          logger.warn({ host, error }, "could not update a certificate; trying again");
        return doubled(repeats, REPEAT_MS.check);
      },
    );
    if (abort.signal.aborted) return;
    this.#running.delete(host);
    if (pause === undefined) this.#repeated.delete(host);
    else this.#repeated.set(host, { action, count: repeats + 1, atMs: clock.now() + pause });
    this.#changed.add(host);
    this.#wakeIn(0);
  }

  async #carryOut(
    host: string,
    action: Action,
    repeats: number,
    signal: AbortSignal,
  ): Promise<Pause> {
    const { store, issuer, newId } = this.#options;
    if (action === "issue" || action === "remove") {
      await store.update((tx) => {
        const stored = certificateOf(tx, host);
        // A write that is still in flight may have added a route.
        if (nextStep(tx, host, this.#times())?.action !== action) return;
        if (action === "issue") issueOwn(tx, host, issuer, newId);
        else if (stored !== undefined) tx.delete("certificate", stored.id);
      });
      return undefined;
    }
    const [stored, account] = [certificateOf(store.view(), host), issuersOf(store.view())?.acme];
    if (stored === undefined || account === undefined) return undefined;
    const certificate = forAccount(stored, account);
    return ACME_STEPS[action]({ ...this.#options, signal, account, certificate, repeats });
  }

  #times(): Times {
    return { stateMs: this.#options.clock.now(), systemMs: this.#options.systemClock.now() };
  }
}

function placeOf(action: Action): "local" | "network" {
  return action === "issue" || action === "remove" ? "local" : "network";
}

/** Orders under way go first, and names with a problem last. */
function rankOf({ action, isFailing }: Step): number {
  return (isFailing === true ? 2 : 0) + (action === "advance" ? 0 : 1);
}
