import type { Clock } from "../clock.ts";
import type { NodeFacts } from "./decide.ts";
import type { GossipPort } from "../ports/gossip.ts";
import { SILENCE_MS, TIMER_LATE_MS } from "./limits.ts";
import type { LivenessOptions } from "./options.ts";

/** Notices that the leader itself is or was cut off or stalled. Healthy nodes then look as if they had failed. */
export class OwnTrouble {
  readonly #clock: Clock;
  readonly #gossip: GossipPort;
  readonly #options: LivenessOptions;
  #stallEndedAtMs = -Infinity;
  /** When a silence first postponed a verdict. Its start does not count, since the leader may have been frozen. */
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
      call();
    });
  }

  /** Until when nodes may still be returning after the last trouble. */
  recoveredAtMs(): number {
    return (
      Math.max(this.#stallEndedAtMs, this.#silenceEndedAtMs()) + this.#options.sessionAbsenceMs
    );
  }

  /** Until when the failure of this node may be the leader's own. Ask again then. */
  doubtsUntilMs({ sessionOpenedAtMs = -Infinity, sessionLostAtMs }: NodeFacts): number {
    const nowMs = this.#clock.now();
    const heardAtMs = nowMs - (this.#gossip.silence?.().currentMs ?? 0);
    // A node that crashes closes its session before the silence. So the crash of the only other node is no doubt.
    const missedAtMs = sessionLostAtMs ?? nowMs;
    if (missedAtMs - Math.max(heardAtMs, sessionOpenedAtMs) >= SILENCE_MS) {
      if (this.#silenceNoticedAtMs < heardAtMs) this.#silenceNoticedAtMs = nowMs;
      // The silence may also mean that all other nodes have failed.
      const givenUpAtMs = this.#silenceNoticedAtMs + this.#options.adoptionGraceMs;
      if (givenUpAtMs > nowMs) return Math.min(givenUpAtMs, nowMs + this.#options.sessionAbsenceMs);
    }
    // The session of a returning node can arrive before its first packet.
    const hasReturned = sessionOpenedAtMs > this.#silenceEndedAtMs() - SILENCE_MS;
    return hasReturned && sessionOpenedAtMs >= this.#stallEndedAtMs ? nowMs : this.recoveredAtMs();
  }

  #silenceEndedAtMs(): number {
    return this.#clock.now() - (this.#gossip.silence?.().endedAgoMs ?? Infinity);
  }
}
