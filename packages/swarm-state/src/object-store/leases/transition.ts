import { slotOfKind, slotOfObject, slotOfUnknownKeys } from "../conflicts.ts";
import type { Change } from "../formats.ts";
import type { Row, RowChange } from "../row.ts";
import type { ObjectState } from "../state.ts";
import type { Grant, LeaseCommand } from "./commands.ts";
import { LEASE } from "./keys.ts";
import { holderOf, leaseRow, objectsOf, rowIdOf, specOf } from "./records.ts";
import { findGrantRefusal } from "./rules.ts";

/** Applies one log entry to the leases. It reads no clock and runs the same on all members. */
export class LeaseTransition {
  readonly changes: RowChange[] = [];
  /** The leases that have begun, have ended, or have reached the head of their queue. */
  readonly affected: number[] = [];
  readonly #state: ObjectState;
  readonly #index: number;
  readonly #nowMs: number;

  constructor(state: ObjectState, index: number, nowMs: number) {
    this.#state = state;
    this.#index = index;
    this.#nowMs = nowMs;
  }

  /** Returns whether the command took effect. */
  apply(command: LeaseCommand): boolean {
    const { schedule } = this.#state;
    this.#state.commit(this.#index, []);
    schedule.tickIndex ||= this.#index;
    switch (command.type) {
      case "grant":
        return this.#grant(command);
      case "renew":
        for (const id of command.ids) schedule.renew(id, this.#index, command.ttlMs);
        return true;
      case "tick":
        if (command.previous !== schedule.tickIndex) return false;
        this.end(schedule.advance(this.#index, command));
        return true;
      case "revoke":
        return this.end([command.id]);
    }
  }

  /** Deletes leases with their objects, and hands their locks over. Returns whether any existed. */
  end(ids: readonly number[]): boolean {
    const state = this.#state;
    const leases = this.#existing(ids);
    const vacated = leases.filter((row) => holderOf(state, specOf(row)) === Number(row.id));
    const objects = leases.flatMap((row) => [...objectsOf(state, Number(row.id))]);
    this.#write([...leases, ...objects].map(({ kind, id }) => ({ kind, id })));
    for (const id of ids) state.schedule.delete(id);
    this.affected.push(...ids);
    this.#promote(vacated.flatMap((row) => holderOf(state, specOf(row)) ?? []));
    return leases.length > 0;
  }

  #grant(grant: Grant): boolean {
    if (findGrantRefusal(this.#state, grant) !== undefined) return false;
    this.#write([{ kind: LEASE, id: rowIdOf(this.#index), format: 1, value: grant.spec }]);
    this.#state.schedule.add(this.#index, grant.spec.ttlMs);
    if (holderOf(this.#state, grant.spec) === this.#index) this.#promote([this.#index]);
    else this.affected.push(this.#index);
    return true;
  }

  #promote(ids: readonly number[]): void {
    const objects: Change[] = [];
    for (const row of this.#existing(ids)) {
      const { candidate, renewsOnWin } = specOf(row);
      const lease = Number(row.id);
      this.affected.push(lease);
      if (candidate !== undefined) objects.push({ ...candidate, lease });
      if (renewsOnWin === true) this.#state.schedule.renew(lease, this.#index);
    }
    this.#write(objects);
  }

  #existing(ids: readonly number[]): Row[] {
    return ids.flatMap((id) => leaseRow(this.#state, id) ?? []);
  }

  /** Writes objects, and makes the transactions that have read them conflict. */
  #write(changes: readonly Change[]): void {
    if (changes.length === 0) return;
    const slots = changes.map(({ kind, id }) => slotOfObject(kind, id));
    for (const kind of new Set(changes.map((change) => change.kind))) {
      slots.push(slotOfKind(kind), slotOfUnknownKeys(kind));
    }
    this.#state.conflicts.noteLease(this.#index, slots);
    const written = this.#state.write(this.#index, changes, this.#nowMs);
    for (const change of written) this.changes.push(change);
  }
}
