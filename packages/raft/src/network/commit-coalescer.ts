import type { AppendMessage, AppendResponse, Message, NodeId } from "@waggle/raft-core";
import type { Clock } from "../clock.ts";
import { COMMIT_NOTICE_DELAY_MS } from "../limits.ts";

/**
 * Delays the empty appends that announce a new commit index. A leader sends one to each peer after
 * each commit, and each gets a response. The next append also carries the commit index and replaces
 * a delayed one, which halves the messages for consecutive writes. After an idle period another
 * append is unlikely, so a single write is announced immediately. A follower delays its response
 * likewise, because that acknowledges nothing new. Raft tolerates late or lost messages.
 */
export class CommitCoalescer {
  readonly #clock: Clock;
  readonly #send: (message: Message) => void;
  readonly #delayed = new Map<NodeId, Message>();
  #awaitedIndex = 0;
  /** Whether `#awaitedIndex` is still to be raised to the commit index that first includes it. */
  #isAwaiting = false;
  #lastResponse: AppendResponse | undefined;
  #lastNoticeMs = -Infinity;
  /**
   * Whether the newest entries followed an idle period: more than `COMMIT_NOTICE_DELAY_MS` after
   * the last commit notice.
   */
  #hasPaused = false;
  #cancelTimer: (() => void) | undefined;

  constructor(clock: Clock, send: (message: Message) => void) {
    this.#clock = clock;
    this.#send = send;
  }

  /** Sends a message of any type, now or after the delay. */
  send(message: Message): void {
    const { to } = message;
    if (message.type === "append" || (message.type === "append-response" && !message.reject)) {
      if (message.type === "append" ? this.#mayDelay(message) : this.#isRepeated(message)) {
        this.#delayed.set(to, message);
        this.#cancelTimer ??= this.#clock.setTimer(COMMIT_NOTICE_DELAY_MS, () => this.flush());
        return;
      }
      if (this.#delayed.delete(to) && this.#delayed.size === 0) this.clear();
    } else if (message.type !== "heartbeat" && this.#delayed.has(to)) {
      // The peer needs the commit index to finish a read, or to take over as the leader.
      this.flush();
    }
    this.#send(message);
  }

  /** Records that a peer waits for this entry, so commits up to it are not delayed. */
  awaited(index: number): void {
    this.#awaitedIndex = index;
    this.#isAwaiting = true;
  }

  /** Sends the delayed messages now. */
  flush(): void {
    for (const message of this.#delayed.values()) this.#send(message);
    this.clear();
  }

  /** Drops the delayed messages. */
  clear(): void {
    this.#delayed.clear();
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  #mayDelay({ entries, commit }: AppendMessage): boolean {
    if (this.#isAwaiting && commit >= this.#awaitedIndex) {
      this.#awaitedIndex = commit;
      this.#isAwaiting = false;
    }
    const isNotice = entries.length === 0;
    if (isNotice) this.#lastNoticeMs = this.#clock.now();
    else this.#hasPaused = this.#clock.now() - this.#lastNoticeMs > COMMIT_NOTICE_DELAY_MS;
    return isNotice && !this.#hasPaused && commit > this.#awaitedIndex;
  }

  #isRepeated(response: AppendResponse): boolean {
    const last = this.#lastResponse;
    this.#lastResponse = response;
    return last?.term === response.term && last.index === response.index;
  }
}
