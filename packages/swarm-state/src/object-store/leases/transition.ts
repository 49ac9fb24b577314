import { slotOfKind, slotOfObject, slotOfUnknownKeys } from "../conflicts.ts";
import type { Change } from "../formats.ts";
import type { Row, RowChange } from "../row.ts";
import type { ObjectState } from "../state.ts";
import type { Grant, LeaseCommand, Renew, Tick } from "./commands.ts";
import { CLOCK, holderOf, leaseRow, objectsOf, putLease, readClock, recordOf } from "./records.ts";
import { findGrantRefusal } from "./rules.ts";

/** Applies one log entry to the leases. It reads no clock and runs the same on all members. */
export class LeaseTransition {
  readonly changes: RowChange[] = [];
  /** The leases that have ended, or have reached the head of their queue. */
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
    this.#write(readClock(this.#state) === undefined ? [{ ...CLOCK, format: 1, value: 0 }] : []);
    switch (command.type) {
      case "grant":
        return this.#grant(command);
      case "renew":
        return this.#renew(command);
      case "tick":
        return this.#tick(command);
      case "revoke":
        return this.end([command.id]);
    }
  }

  /** Deletes leases with their objects, and hands their locks over. Returns whether any existed. */
  end(ids: readonly number[]): boolean {
    const state = this.#state;
    const leases = this.#existing(ids);
    const vacated = leases.filter((row) => holderOf(state, recordOf(row)) === Number(row.id));
    const objects = leases.flatMap((row) => [...objectsOf(state, Number(row.id))]);
    this.#writeObservable([...leases, ...objects].map(({ kind, id }) => ({ kind, id })));
    for (const row of leases) this.affected.push(Number(row.id));
    this.#promote(vacated.flatMap((row) => holderOf(state, recordOf(row)) ?? []));
    return leases.length > 0;
  }

  #grant(grant: Grant): boolean {
    if (findGrantRefusal(this.#state, grant) !== undefined) return false;
    this.#writeObservable([putLease(this.#index, grant.spec)]);
    if (holderOf(this.#state, grant.spec) === this.#index) this.#promote([this.#index]);
    return true;
  }

  #renew({ ids, ttlMs }: Pick<Renew, "ids" | "ttlMs">): boolean {
    const renewed = this.#existing(ids).map((row) => {
      const record = recordOf(row);
      const longer = Math.max(record.ttlMs, ttlMs);
      return putLease(Number(row.id), { ...record, ttlMs: longer, deadlineMs: undefined });
    });
    this.#write(renewed);
    return true;
  }

  #tick({ previous, elapsedMs, base, ids }: Tick): boolean {
    const clock = readClock(this.#state);
    if (clock?.index !== previous) return false;
    const timeMs = clock.timeMs + elapsedMs;
    const changes: Change[] = [{ ...CLOCK, format: 1, value: timeMs }];
    const expired: number[] = [];
    for (const row of this.#existing(ids)) {
      const record = recordOf(row);
      // This renewal may be later than the time of the tick.
      if (row.version > base) continue;
      if (record.deadlineMs === undefined) {
        changes.push(putLease(Number(row.id), { ...record, deadlineMs: timeMs + record.ttlMs }));
      } else if (record.deadlineMs <= timeMs) expired.push(Number(row.id));
    }
    this.#write(changes);
    this.end(expired);
    return true;
  }

  #promote(ids: readonly number[]): void {
    const objects: Change[] = [];
    const renewed: number[] = [];
    for (const row of this.#existing(ids)) {
      const { candidate, renewsOnWin } = recordOf(row);
      const lease = Number(row.id);
      this.affected.push(lease);
      if (candidate !== undefined) objects.push({ ...candidate, lease });
      if (renewsOnWin === true) renewed.push(lease);
    }
    this.#writeObservable(objects);
    this.#renew({ ids: renewed, ttlMs: 0 });
  }

  #existing(ids: readonly number[]): Row[] {
    return ids.flatMap((id) => leaseRow(this.#state, id) ?? []);
  }

  /** Writes what transactions may have read, so that those conflict. */
  #writeObservable(changes: readonly Change[]): void {
    const slots = changes.map(({ kind, id }) => slotOfObject(kind, id));
    for (const kind of new Set(changes.map((change) => change.kind))) {
      slots.push(slotOfKind(kind), slotOfUnknownKeys(kind));
    }
    this.#state.conflicts.touch(this.#index, slots);
    for (const change of this.#write(changes)) this.changes.push(change);
  }

  #write(changes: readonly Change[]): readonly RowChange[] {
    return this.#state.write(this.#index, changes, this.#nowMs);
  }
}
