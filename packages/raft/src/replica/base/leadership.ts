import type { ConfState, NodeId, RaftCore, SoftState, Term } from "@waggle/raft-core";
import type { EventHub } from "../../events.ts";
import { NO_NODE } from "@waggle/raft-core";
import { RaftNodeError } from "../../errors.ts";

/** Dependencies of {@link Leadership}. */
export interface LeadershipDependencies {
  readonly core: Pick<RaftCore, "id" | "status" | "campaign">;
  readonly events: Pick<EventHub, "emit">;
  readonly confState: ConfState;
}

/** The known leader, and whether this node can act as one. */
export class Leadership {
  readonly #deps: LeadershipDependencies;
  #leader: NodeId = NO_NODE;
  /** The term in which this node is the leader. */
  #term: Term | undefined;
  #isEstablished = false;
  /** The term of the last `role` event. */
  #reportedTerm: Term | undefined;

  constructor(deps: LeadershipDependencies) {
    this.#deps = deps;
  }

  /** Undefined if no leader is known. */
  get leader(): NodeId | undefined {
    return this.#leader === NO_NODE ? undefined : this.#leader;
  }

  /**
   * Whether this node is the leader and has applied all entries of earlier terms. Then it knows the
   * latest members.
   */
  get isEstablished(): boolean {
    return this.#isEstablished;
  }

  /** The term in which this node is the leader; undefined if it is not. */
  get term(): Term | undefined {
    return this.#term;
  }

  /**
   * Throws if this node is not the leader.
   * @throws RaftNodeError `not-leader`, with the leader if known.
   */
  check(): void {
    if (this.#deps.core.status().role === "leader") return;
    const { leader } = this;
    throw new RaftNodeError("not-leader", "this node is not the leader", { leader });
  }

  changed({ role, leader }: SoftState): void {
    const { core, events } = this.#deps;
    const { term } = core.status();
    this.#leader = leader;
    this.#term = role === "leader" ? term : undefined;
    this.#isEstablished = false;
    this.#reportedTerm = term;
    events.emit({ type: "role", role, leader: this.leader, term });
  }

  /** Reports a leader that was elected again without this node noticing the election. */
  noteTerm(term: Term): void {
    if (this.#leader === NO_NODE || term === this.#reportedTerm) return;
    this.changed({ role: this.#deps.core.status().role, leader: this.#leader });
  }

  /** Called with the term of the last applied entry. */
  applied(term: Term): void {
    // The first entry of a leader's term commits all earlier entries.
    if (this.#isEstablished || term !== this.#term) return;
    this.#isEstablished = true;
    this.#deps.events.emit({ type: "leading", term });
  }

  /** Campaigns immediately if this node is the only voter, since it cannot disrupt anyone. */
  tick(): void {
    const { core, confState } = this.#deps;
    const { voters, votersOutgoing } = confState;
    const isAlone = voters.length === 1 && voters[0] === core.id && votersOutgoing.length === 0;
    const isIdle = this.#leader === NO_NODE && core.status().role === "follower";
    if (isAlone && isIdle) core.campaign();
  }
}
