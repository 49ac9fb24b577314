import type { LeaseReport, VolumeLease } from "@waggle/swarm-state";
import { REBOOT_SILENCE_MS } from "./limits.ts";

/**
 * The silence after which a lease has certainly ended. It exceeds the lease by more than a tenth,
 * for clocks that run at different rates.
 */
const LEASE_SILENCE_MS = 28_000;
/** The silence after which a node is given up although it still reaches the standby's node. */
const PARTITION_SILENCE_MS = 120_000;
/** A longer gap between two reports of a node interrupts the leader's contact with it. */
const CONTACT_GAP_MS = 10_000;

interface Contact {
  readonly report: LeaseReport;
  readonly atMs: number;
  /** Since when the node has reported without a gap. */
  readonly sinceMs: number;
}

/** What the leader and the standby's node know about the holder of a lease. */
export interface HolderSilence {
  /** Neither has heard from the holder for at least this time. */
  readonly ms: number;
  /** Whether the holder has had its time to return. */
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

  constructor(monotonic: () => number) {
    this.#monotonic = monotonic;
    this.#startMs = monotonic();
  }

  /** Records a report. Call it before anything is granted in response. */
  note(nodeId: string, report: LeaseReport): void {
    const atMs = this.#monotonic();
    this.#contacts.set(nodeId, { report, atMs, sinceMs: this.#current(nodeId)?.sinceMs ?? atMs });
  }

  /** Whether the node had leases at its last report. */
  hadLeases(nodeId: string): boolean {
    const { held = [], renewed = [] } = this.#contacts.get(nodeId)?.report ?? {};
    return held.length + renewed.length > 0;
  }

  /** `undefined` without a current report of the standby's node about this lease. */
  silenceOf(holderId: string, { id, standbyId }: VolumeLease): HolderSilence | undefined {
    const standby = this.#current(standbyId);
    const renewal = standby?.report.renewed.find((each) => each.id === id);
    if (standby === undefined || renewal === undefined) return undefined;
    const holder = this.#contacts.get(holderId);
    const atLeaderMs = this.#monotonic() - (holder?.atMs ?? this.#startMs);
    const ms = Math.min(atLeaderMs, renewal.silentMs);
    // While the leader did not reach the standby either, the fault may have been its own.
    const observedMs = Math.min(atLeaderMs, this.#monotonic() - standby.sinceMs);
    const isSilent = ms >= LEASE_SILENCE_MS;
    const mayBeRebooting = renewal.mayBeRebooting || holder?.report.stopping !== undefined;
    const usualMs = isSilent ? LEASE_SILENCE_MS : PARTITION_SILENCE_MS;
    return {
      ms,
      isOverdue: observedMs >= (mayBeRebooting ? REBOOT_SILENCE_MS : usualMs),
      mayBeRebooting,
      hasRunOut: isSilent && renewal.isRevoked,
    };
  }

  #current(nodeId: string): Contact | undefined {
    const contact = this.#contacts.get(nodeId);
    return contact && this.#monotonic() - contact.atMs <= CONTACT_GAP_MS ? contact : undefined;
  }
}
