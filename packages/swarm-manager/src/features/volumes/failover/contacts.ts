import type { LeaseReport, VolumeLease } from "@waggle/swarm-state";
import { LEASE_RENEWAL_MS } from "@waggle/swarm-state/internal";
import { REBOOT_SILENCE_MS } from "./limits.ts";

/**
 * The silence after which a lease has certainly ended. It exceeds the lease by more than a tenth,
 * for clocks that run at different rates.
 */
const LEASE_SILENCE_MS = 28_000;
/** A longer gap between two reports of a node interrupts the leader's contact with it. */
const CONTACT_GAP_MS = 10_000;
/** A node whose report is this late is out of the leader's reach. */
const UNANSWERED_MS = 4_000;

interface Contact {
  readonly report: LeaseReport;
  readonly atMs: number;
  /** Since when the node has reported without a gap. */
  readonly sinceMs: number;
}

/** What the leader and the standby's node know about the holder of a lease. */
export interface HolderSilence {
  /** The time since the standby's node last renewed the lease, as far as the leader knows. */
  readonly sinceRenewalMs: number;
  /** Whether the holder still calls the standby's node, although it does not answer the leader. */
  readonly reachesOnlyStandby: boolean;
  /** Whether neither has heard from the holder for as long as a lease lasts. */
  readonly isSilent: boolean;
  /** Whether the holder is silent, and has had its time to return. */
  readonly isOverdue: boolean;
  readonly mayBeRebooting: boolean;
  /** Whether all renewals have ended, and the standby's node grants no more. */
  readonly hasRunOut: boolean;
}

/** The last reports of the nodes with leases, during one leadership. */
export class LeaseContacts {
  readonly #monotonic: () => number;
  /** An earlier leader may have renewed any lease until this time. */
  readonly #startMs: number;
  readonly #contacts = new Map<string, Contact>();
  /** From when each node owes its next report. */
  readonly #dueAtMs = new Map<string, number>();

  constructor(monotonic: () => number) {
    this.#monotonic = monotonic;
    this.#startMs = monotonic();
  }

  /** Call it before each request for a report. */
  ask(nodeId: string): void {
    if (!this.#dueAtMs.has(nodeId)) this.#dueAtMs.set(nodeId, this.#monotonic());
  }

  /** Call it when the leader needs no more reports of the node. */
  stopAsking(nodeId: string): void {
    this.#dueAtMs.delete(nodeId);
  }

  /** Records a report. Call it before anything is granted in response. */
  note(nodeId: string, report: LeaseReport): void {
    const atMs = this.#monotonic();
    this.#contacts.set(nodeId, { report, atMs, sinceMs: this.#current(nodeId)?.sinceMs ?? atMs });
    this.#dueAtMs.set(nodeId, atMs + LEASE_RENEWAL_MS);
  }

  lastReportOf(nodeId: string): LeaseReport | undefined {
    return this.#contacts.get(nodeId)?.report;
  }

  /** For how long the node may have been out of the leader's reach. `undefined` if it is not. */
  outOfReachMs(nodeId: string): number | undefined {
    const ms = this.#monotonic() - (this.#dueAtMs.get(nodeId) ?? Infinity);
    return ms >= UNANSWERED_MS ? ms + LEASE_RENEWAL_MS : undefined;
  }

  /** `undefined` without a current report of the standby's node about this lease. */
  silenceOf(holderId: string, { id, standbyId }: VolumeLease): HolderSilence | undefined {
    const standby = this.#current(standbyId);
    const renewal = standby?.report.renewed.find((each) => each.id === id);
    if (standby === undefined || renewal === undefined) return undefined;
    const nowMs = this.#monotonic();
    const holder = this.#contacts.get(holderId);
    const atLeaderMs = nowMs - (holder?.atMs ?? this.#startMs);
    const sinceRenewalMs = renewal.silentMs + nowMs - standby.atMs;
    const isSilent = Math.min(atLeaderMs, renewal.silentMs) >= LEASE_SILENCE_MS;
    // While the leader did not reach the standby either, the fault may have been its own.
    const observedMs = Math.min(atLeaderMs, nowMs - standby.sinceMs);
    const mayBeRebooting = renewal.mayBeRebooting || holder?.report.stopping !== undefined;
    return {
      sinceRenewalMs,
      reachesOnlyStandby:
        sinceRenewalMs < CONTACT_GAP_MS && atLeaderMs - sinceRenewalMs > 2 * LEASE_RENEWAL_MS,
      isSilent,
      isOverdue: isSilent && observedMs >= (mayBeRebooting ? REBOOT_SILENCE_MS : LEASE_SILENCE_MS),
      mayBeRebooting,
      hasRunOut: isSilent && renewal.isRevoked,
    };
  }

  #current(nodeId: string): Contact | undefined {
    const contact = this.#contacts.get(nodeId);
    return contact && this.#monotonic() - contact.atMs <= CONTACT_GAP_MS ? contact : undefined;
  }
}
