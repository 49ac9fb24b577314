import type { Change, Offsite, View } from "@waggle/swarm-state";
import type { BackoffRange } from "@waggle/swarm-state/internal";
import type { LeaderContext, LeaderReconciler } from "../../loop/reconcilers.ts";
import { offsiteOf } from "../../rules/offsite.ts";
import { attemptBackup, nextScheduledMs, type OffsiteContext } from "./attempt.ts";
import { OFFSITE_CLEANUP_BACKOFF } from "./limits.ts";
import { withLostAttempt } from "./records.ts";

/** A new leader starts no scheduled backup for this time, in which the nodes connect to it. */
const OFFSITE_SETTLE_MS = 30_000;
/** The interval at which the leader compares the backup schedule with its clock, which may jump. */
const OFFSITE_CLOCK_CHECK_MS = 60_000;

/** The work queue keys. They run independently, so a refused deletion delays no backup. */
const WORK: Readonly<Record<string, string>> = {
  backup: "record an off-site backup",
  cleanup: "delete old or unfinished backups from the bucket",
};

/** Makes the off-site backups that are due, and deletes the discarded ones. */
export function createOffsiteReconciler(context: LeaderContext): LeaderReconciler | undefined {
  const { offsite, nextTime } = context;
  return offsite && nextTime && new OffsiteReconciler({ ...context, offsite, nextTime });
}

class OffsiteReconciler implements LeaderReconciler {
  readonly name = "offsite";
  readonly retry: BackoffRange = OFFSITE_CLEANUP_BACKOFF;
  readonly #context: OffsiteContext;
  readonly #settledAtMs: number;
  #hasInterruptedAttempt = false;

  constructor(context: OffsiteContext) {
    this.#context = context;
    this.#settledAtMs = context.clock.now() + OFFSITE_SETTLE_MS;
  }

  describe(key: string): string {
    return WORK[key] ?? key;
  }

  allKeys(view: View): Iterable<string> {
    return view.count("offsite") === 0 ? [] : Object.keys(WORK);
  }

  keysOf({ object }: Change, view: View): Iterable<string> {
    if (object.kind !== "offsite") return [];
    // A record of progress must not shorten the backoff of a failing deletion.
    return offsiteOf(view)?.running === undefined ? Object.keys(WORK) : ["backup"];
  }

  async reconcile(key: string, signal: AbortSignal): Promise<number | undefined> {
    const offsite = offsiteOf(this.#context.store.view());
    if (offsite === undefined || offsite.isPaused) return undefined;
    if (key === "backup") return this.#backUpIfDue(offsite, signal);
    await this.#deleteDiscarded(offsite, signal);
    return undefined;
  }

  async #backUpIfDue(offsite: Offsite, signal: AbortSignal): Promise<number | undefined> {
    const { clock, systemClock } = this.#context;
    if (offsite.running !== undefined) {
      this.#hasInterruptedAttempt = true;
      await this.#update((now) => withLostAttempt(now, systemClock.now()));
      return undefined;
    }
    const mustSettle = !offsite.isRequested || this.#hasInterruptedAttempt;
    if (mustSettle && clock.now() < this.#settledAtMs) return this.#settledAtMs;
    if (!offsite.isRequested && systemClock.now() < offsite.dueAtMs) {
      // The stored time may come from a clock that was ahead.
      const dueAtMs = Math.min(offsite.dueAtMs, nextScheduledMs(this.#context, offsite));
      if (dueAtMs < offsite.dueAtMs) await this.#update((now) => ({ ...now, dueAtMs }));
      return clock.now() + Math.min(dueAtMs - systemClock.now(), OFFSITE_CLOCK_CHECK_MS);
    }
    await attemptBackup(this.#context, signal);
    return undefined;
  }

  /**
   * Tries each object, and then throws the first error. That the credentials may not delete is no
   * error. Such objects are tried again after each backup, because rights and locks change.
   */
  async #deleteDiscarded(offsite: Offsite, signal: AbortSignal): Promise<void> {
    const { settings, discarded, traits } = offsite;
    const port = this.#context.offsite;
    const errors: unknown[] = [];
    for (const upload of discarded) {
      signal.throwIfAborted();
      try {
        await port.remove(settings.bucket, upload, signal);
        await this.#update((now) => ({
          ...now,
          discarded: now.discarded.filter(({ name }) => name !== upload.name),
        }));
      } catch (error) {
        errors.push(error);
      }
    }
    const failures = errors.filter((error) => !port.isDenied(error));
    if (failures.length > 0) throw failures[0];
    const canDelete = errors.length === 0;
    if (discarded.length > 0 && canDelete !== (traits?.canDelete ?? true)) {
      await this.#update((now) => ({ ...now, traits: { ...now.traits, canDelete } }));
    }
  }

  #update(change: (offsite: Offsite) => Offsite): Promise<void> {
    return this.#context.store.update((tx) => {
      const offsite = offsiteOf(tx);
      if (offsite !== undefined) tx.update(change(offsite));
    });
  }
}
