import type { ConfState, LogIndex, Message, RaftCore, ReadState } from "@waggle/raft-core";
import type { PeerLinks } from "../../network/links.ts";
import type { ResolvedOptions } from "../../options.ts";
import { membersOf } from "../base/members.ts";
import { requestReadIndex } from "./reads.ts";

/** Dependencies of {@link Lease}. */
export interface LeaseDependencies {
  readonly options: Pick<ResolvedOptions, "clock" | "electionTicks" | "tickMs">;
  readonly core: Pick<RaftCore, "status" | "readIndex">;
  readonly links: Pick<PeerLinks, "send">;
}

/** A heartbeat round. It is valid only for its term and membership. */
interface Round {
  readonly startedMs: number;
  readonly term: number;
  readonly confState: ConfState;
  readonly context: Uint8Array;
}

/**
 * The leader lease, which allows reads without a heartbeat round (thesis, 6.4.1). A member that
 * gets a heartbeat promises not to vote for some time. A leader whose round a quorum has answered
 * relies on that for half as long, counted from the start of the round.
 *
 * The core's own lease is not used: it counts ticks, which stand still while a process is frozen.
 */
export class Lease {
  readonly #deps: LeaseDependencies;
  readonly #promiseMs: number;
  #promisedAtMs: number;
  #requested: Round | undefined;
  #confirmed: Round | undefined;
  #roundCount = 0;
  /**
   * The last term in which this node requested a leadership transfer. There is no lease for the
   * rest of that term: the transfer's election ignores the promise not to vote, and may start at
   * any later time.
   */
  #transferTerm = 0;

  constructor(deps: LeaseDependencies) {
    const { clock, electionTicks, tickMs } = deps.options;
    this.#deps = deps;
    // A member also refrains from campaigning for this long. Its first tick may come immediately
    // after the heartbeat.
    this.#promiseMs = (electionTicks - 1) * tickMs;
    // Assume a fresh promise not to vote: this member may have received a heartbeat just before it
    // restarted.
    this.#promisedAtMs = clock.now();
  }

  /** The index for a read, if this node holds a lease. Renews a lease of which half has passed. */
  readIndex(): LogIndex | undefined {
    const { role, term, commit, confState } = this.#deps.core.status();
    if (role !== "leader" || term === this.#transferTerm) return undefined;
    const nowMs = this.#deps.options.clock.now();
    const ageOf = (round: Round | undefined): number =>
      round?.term === term && round.confState === confState ? nowMs - round.startedMs : Infinity;
    const leaseMs = this.#promiseMs / 2;
    if (ageOf(this.#requested) >= leaseMs / 2) {
      this.#startRound({ startedMs: nowMs, term, confState });
    }
    return ageOf(this.#confirmed) < leaseMs ? commit : undefined;
  }

  /** Called for each read that a quorum has confirmed. */
  confirm({ context }: ReadState): void {
    if (context.join() === this.#requested?.context.join()) this.#confirmed = this.#requested;
  }

  /** Called before a message is sent. */
  sending({ type, term }: Message): void {
    if (type === "timeout-now") this.#transferTerm = term;
  }

  /** Called for each message of a peer. Returns true if the core must not get it. */
  intercept(message: Message): boolean {
    const { clock } = this.#deps.options;
    switch (message.type) {
      case "heartbeat":
        this.#promisedAtMs = clock.now();
        return false;
      case "vote":
      case "pre-vote":
        return !message.transfer && clock.now() - this.#promisedAtMs < this.#promiseMs;
      case "read-index":
        return this.#answer(message);
      default:
        return false;
    }
  }

  #answer({ from, context }: Message & { readonly type: "read-index" }): boolean {
    const { core, links } = this.#deps;
    const { id, term, confState } = core.status();
    const index = from !== id && membersOf(confState).has(from) ? this.readIndex() : undefined;
    if (index === undefined) return false;
    links.send({ type: "read-index-response", from: id, to: from, term, index, context });
    return true;
  }

  #startRound(round: Omit<Round, "context">): void {
    // Shorter than the contexts of `Reads`, so it equals none of them.
    const context = new Uint8Array(Float64Array.of((this.#roundCount += 1)).buffer);
    this.#requested = { ...round, context };
    requestReadIndex(this.#deps.core, context);
  }
}
