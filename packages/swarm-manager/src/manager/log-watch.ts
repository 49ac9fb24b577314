import type { Clock } from "../clock.ts";
import type { Dispatcher } from "../dispatcher/dispatcher.ts";
import type { GossipPort } from "../ports/gossip.ts";
import type { Logger } from "../logger.ts";
import { HEARTBEAT_INTERVAL_MS, LOG_CHECK_INTERVAL_MS, LOG_CHECK_MISSES_MAX } from "./limits.ts";
import type { PeerDirectory } from "../membership/peer-directory.ts";
import type { RaftPort } from "../ports/raft.ts";

/** Options of {@link LogWatch}. */
export interface LogWatchOptions {
  readonly raft: Pick<RaftPort, "read" | "status" | "subscribe">;
  readonly peers: Pick<PeerDirectory, "all">;
  readonly gossip: Pick<GossipPort, "stateOf">;
  readonly dispatcher: Pick<Dispatcher, "heartbeat" | "shed" | "resume">;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Checks that this manager follows the log. A read barrier passes only if the manager reaches a
 * leader with a quorum and applies its entries, so one check covers all causes. While it passes,
 * agents get heartbeats. When it does not, they are sent to other managers, unless those have no
 * quorum either.
 */
export class LogWatch {
  readonly #options: LogWatchOptions;
  readonly #unsubscribe: () => void;
  #cancelTimer: () => void = () => undefined;
  /**
   * Intervals since a barrier last passed. Not a duration: a frozen process must not count its own
   * pause.
   */
  #misses = 0;
  #intervals = 0;
  #isReading = false;
  #isHeartbeatDue = false;
  #isShedding = false;
  #isStopped = false;

  constructor(options: LogWatchOptions) {
    this.#options = options;
    this.#unsubscribe = options.raft.subscribe((event) => {
      if (event.type === "failed") {
        this.#shed("the log of this manager has failed");
        this.stop();
      } else if (this.#isShedding || !this.isCurrent) {
        void this.#read();
      }
    });
    this.#schedule();
  }

  /** Whether no read barrier is overdue. The one of the latest check may still be under way. */
  get isCurrent(): boolean {
    return this.#misses <= 1 && !this.#isShedding;
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
    this.#unsubscribe();
  }

  #schedule(): void {
    this.#cancelTimer = this.#options.clock.setTimer(LOG_CHECK_INTERVAL_MS, () => {
      this.#schedule();
      this.#check();
    });
  }

  #check(): void {
    this.#intervals += 1;
    if (this.#intervals % (HEARTBEAT_INTERVAL_MS / LOG_CHECK_INTERVAL_MS) === 0) {
      this.#isHeartbeatDue = true;
    }
    if (this.#misses++ >= LOG_CHECK_MISSES_MAX) {
      if (this.#mayOthersServe()) this.#shed("this manager cannot follow the leader's log");
      else this.#resume();
    }
    void this.#read();
  }

  async #read(): Promise<void> {
    if (this.#isReading) return;
    this.#isReading = true;
    const hasPassed = await this.#options.raft.read().then(
      () => true,
      () => false,
    );
    this.#isReading = false;
    if (!hasPassed || this.#isStopped) return;
    this.#misses = 0;
    this.#resume();
    if (this.#isHeartbeatDue) this.#options.dispatcher.heartbeat();
    this.#isHeartbeatDue = false;
  }

  /**
   * Whether another manager is the leader, or enough voters are alive to elect one without this
   * manager.
   */
  #mayOthersServe(): boolean {
    const { raft, peers, gossip } = this.#options;
    const { id, leader, core } = raft.status();
    // A leader without a quorum steps down. One that is only slow must not add reconnections to its
    // load.
    if (leader !== undefined) return leader !== id;
    const { voters } = core.confState;
    const alive = peers
      .all()
      .filter(({ raftId }) => raftId !== id && voters.includes(raftId))
      .filter(({ nodeId }) => gossip.stateOf(nodeId) === "alive");
    return alive.length > voters.length / 2;
  }

  #shed(reason: string): void {
    if (!this.#isShedding) {
      this.#options.logger.warn({ reason }, "sending agents to other managers");
    }
    this.#isShedding = true;
    this.#options.dispatcher.shed(reason);
  }

  #resume(): void {
    if (this.#isShedding) this.#options.dispatcher.resume();
    this.#isShedding = false;
  }
}
