import type { Clock } from "../clock.ts";
import type { NodeFacts } from "./decide.ts";
import type { GossipPort } from "../ports/gossip.ts";
import { SHORT_STALL_MS_MAX } from "./limits.ts";
import type { LivenessOptions } from "./options.ts";

/**
 * Time without any gossip after which a leader considers itself cut off. Otherwise two packets
 * arrive per second.
 */
const GOSSIP_SILENCE_MS = 2_000;
/** A timer that is later than this shows that the leader was stalled. */
const TIMER_LATE_MS = 1_000;

/**
 * Detects that the leader itself is or was cut off or stalled. Healthy nodes then look as if they
 * had failed.
 */
export class LeaderHealth {
  readonly #clock: Clock;
  readonly #gossip: GossipPort;
  readonly #options: LivenessOptions;
  #stallEndedAtMs = -Infinity;
  #longStallEndedAtMs = -Infinity;
  /**
   * When a silence first postponed a verdict. Its start does not count, since the leader may have
   * been frozen.
   */
  #silenceNoticedAtMs = -Infinity;

  constructor(clock: Clock, gossip: GossipPort, options: LivenessOptions) {
    this.#clock = clock;
    this.#gossip = gossip;
    this.#options = options;
  }

  /** Calls `call` at `atMs`, and notes a stall if that happens late. Returns a cancel function. */
  setTimerAt(atMs: number, call: () => void): () => void {
    const dueAtMs = Math.max(atMs, this.#clock.now());
    return this.#clock.setTimer(dueAtMs - this.#clock.now(), () => {
      const nowMs = this.#clock.now();
      if (nowMs - dueAtMs > TIMER_LATE_MS) this.#stallEndedAtMs = nowMs;
      if (nowMs - dueAtMs > SHORT_STALL_MS_MAX) this.#longStallEndedAtMs = nowMs;
      call();
    });
  }

  /**
   * Until when nodes may still be returning after the last trouble. Short stalls and silences count
   * only until `deadlineMs`.
   */
  recoveredAtMs(deadlineMs: number): number {
    const { sessionAbsenceMs } = this.#options;
    const endedAtMs = Math.max(this.#stallEndedAtMs, this.#silenceEndedAtMs());
    const longEndedAtMs = Math.max(this.#longStallEndedAtMs, this.#longSilenceEndedAtMs());
    return Math.max(
      Math.min(endedAtMs + sessionAbsenceMs, deadlineMs),
      longEndedAtMs + sessionAbsenceMs,
    );
  }

  /**
   * Until when this node's apparent failure may be caused by the leader itself. Check again then.
   * Short stalls and silences count only until `deadlineMs`.
   */
  unreliableUntilMs(
    { sessionOpenedAtMs = -Infinity, sessionLostAtMs }: NodeFacts,
    deadlineMs: number,
  ): number {
    const nowMs = this.#clock.now();
    const heardAtMs = nowMs - (this.#gossip.silence?.().currentMs ?? 0);
    // A node that crashes closes its session before the silence. So the crash of the only other
    // node casts no doubt on the leader.
    const missedAtMs = sessionLostAtMs ?? nowMs;
    const doubtfulMs = nowMs < deadlineMs ? GOSSIP_SILENCE_MS : SHORT_STALL_MS_MAX;
    if (missedAtMs - Math.max(heardAtMs, sessionOpenedAtMs) >= doubtfulMs) {
      if (this.#silenceNoticedAtMs < heardAtMs) this.#silenceNoticedAtMs = nowMs;
      // The silence may also mean that all other nodes have failed.
      const givenUpAtMs = this.#silenceNoticedAtMs + this.#options.adoptionGraceMs;
      if (givenUpAtMs > nowMs) return Math.min(givenUpAtMs, nowMs + this.#options.sessionAbsenceMs);
    }
    // The session of a returning node can arrive before its first packet.
    const hasReturned = sessionOpenedAtMs > this.#silenceEndedAtMs() - GOSSIP_SILENCE_MS;
    return hasReturned && sessionOpenedAtMs >= this.#stallEndedAtMs
      ? nowMs
      : this.recoveredAtMs(deadlineMs);
  }

  #silenceEndedAtMs(): number {
    return this.#clock.now() - (this.#gossip.silence?.().endedAgoMs ?? Infinity);
  }

  #longSilenceEndedAtMs(): number {
    const silence = this.#gossip.silence?.();
    return this.#clock.now() - (silence?.longEndedAgoMs ?? silence?.endedAgoMs ?? Infinity);
  }
}
