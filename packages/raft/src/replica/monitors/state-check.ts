import type { ConfState, NodeId } from "@waggle/raft-core";
import type { EventHub } from "../../events.ts";
import { INBOUND_CONNECTIONS_MAX, STATE_CHECK_MS, STATE_MAJORITY_WAIT_MS } from "../../limits.ts";
import type { ResolvedOptions } from "../../options.ts";
import type { StateCheckStatus, StateDifference } from "../../state-machine.ts";
import type { Applier } from "../apply/applier.ts";
import { compareStates, isSameDifference } from "./compare-states.ts";
import { membersOf } from "../base/members.ts";
import { readStateReport, type StateReport } from "./state-report.ts";
import type { Monitor } from "../base/monitor.ts";

/** Dependencies of the check. */
export interface StateCheckDependencies {
  readonly options: Pick<ResolvedOptions, "logger">;
  readonly core: { readonly id: NodeId };
  readonly leadership: { readonly leader: NodeId | undefined };
  readonly applier: Pick<Applier, "applied" | "isIdle" | "hashes">;
  readonly confState: ConfState;
  readonly events: Pick<EventHub, "emit">;
}

/**
 * Finds members whose state differs. Followers report their hashes, the leader compares them and
 * reports the result, and each member raises the alarm.
 */
export class StateCheck implements Monitor {
  readonly #deps: StateCheckDependencies;
  /**
   * The last report of each peer. It may arrive before the roles are known, and is not repeated.
   */
  readonly #reports = new Map<NodeId, StateReport>();
  #status: StateCheckStatus = { agreedIndex: undefined, difference: undefined };
  #hasUpdates = false;
  #dueMs = -Infinity;
  #undecidedSinceMs: number | undefined;

  constructor(deps: StateCheckDependencies) {
    this.#deps = deps;
  }

  get status(): StateCheckStatus {
    return this.#status;
  }

  get #isLeader(): boolean {
    return this.#deps.leadership.leader === this.#deps.core.id;
  }

  tick(nowMs: number): void {
    if (nowMs < this.#dueMs) return;
    this.#dueMs = nowMs + STATE_CHECK_MS;
    const { applier } = this.#deps;
    const { recent } = applier.hashes;
    applier.hashes.endInterval(applier);
    if (!this.#isLeader) {
      this.#follow();
      return;
    }
    this.#hasUpdates ||= applier.hashes.recent !== recent;
    // Re-evaluate an open difference even without new hashes: a timeout or a membership change can
    // affect it.
    const isOpen = this.#undecidedSinceMs !== undefined || this.#status.difference !== undefined;
    if (this.#hasUpdates || isOpen) this.#compare(nowMs);
  }

  report(): StateReport | undefined {
    if (this.#isLeader) return { result: this.#status };
    const { recent } = this.#deps.applier.hashes;
    return recent.length === 0 ? undefined : { hashes: recent };
  }

  receive(peer: NodeId, json: unknown): void {
    if (this.#reports.size >= INBOUND_CONNECTIONS_MAX) {
      const members = membersOf(this.#deps.confState);
      for (const id of this.#reports.keys()) if (!members.has(id)) this.#reports.delete(id);
    }
    this.#reports.set(peer, readStateReport(json));
    this.#hasUpdates = true;
  }

  #follow(): void {
    const { leadership, confState } = this.#deps;
    this.#undecidedSinceMs = undefined;
    if (leadership.leader === undefined) return;
    const result = this.#reports.get(leadership.leader)?.result;
    // Until the leader's report has a result, only a removal ends the alarm.
    this.#publish(result ?? compareStates(this.#status, new Map(), confState));
  }

  #compare(nowMs: number): void {
    const { applier, confState, core } = this.#deps;
    this.#hasUpdates = false;
    const recent = new Map(Array.from(this.#reports, ([id, { hashes = [] }]) => [id, hashes]));
    recent.set(core.id, applier.hashes.recent);
    const result = compareStates(this.#status, recent, confState);
    if (result.difference?.hasMajority === false && this.#status.difference === undefined) {
      // Wait before raising the alarm: hashes that would form a majority may still arrive.
      this.#undecidedSinceMs ??= nowMs;
      if (nowMs - this.#undecidedSinceMs < STATE_MAJORITY_WAIT_MS) return;
    }
    this.#undecidedSinceMs = undefined;
    this.#publish(result);
  }

  #publish(result: StateCheckStatus): void {
    const { options, events } = this.#deps;
    const { difference } = result;
    const isKnown = isSameDifference(this.#status.difference, difference);
    // Freeze these objects, because `status()` and events expose them to the application.
    for (const part of [result, difference, difference?.members]) Object.freeze(part);
    this.#status = result;
    if (isKnown) return;
    if (difference === undefined) {
      options.logger.info("the states of the members no longer differ");
      events.emit({ type: "state-agrees" });
    } else {
      options.logger.error(alarmOf(difference), { ...difference });
      events.emit({ type: "state-differs", ...difference });
    }
  }
}

function alarmOf({ index, members, hasMajority }: StateDifference): string {
  const names = members.map((id) => `member ${id}`).join(" and ");
  const advice = "with a member that has a new id and an empty directory";
  return hasMajority
    ? `the state of ${names} differs from the majority's at index ${index}. Stop ${names}, and replace ${members.length === 1 ? "it" : "each"} ${advice}`
    : `the states of ${names} differ at index ${index}, and no majority shows which is right. Start any member that is down. If that does not decide it, compare their data, check that apply is deterministic, and replace each wrong one ${advice}`;
}
