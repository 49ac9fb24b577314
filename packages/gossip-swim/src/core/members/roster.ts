import type { Address } from "../../address.ts";
import type { Announcement } from "../../codec/wire-messages.ts";
import type { Member, MemberState } from "../../member.ts";
import type { Directory, Slot } from "./directory.ts";
import { assert } from "../../internal/assert.ts";
import { mix32 } from "../../internal/hash.ts";
import { BucketDigest } from "../../internal/bucket-digest.ts";
import { SLOW } from "../cpu-pressure.ts";
import { toAddress } from "./announcement.ts";

const STATES = ["none", "alive", "suspect", "dead", "left"] as const;
const NUMBERS = { alive: 1, suspect: 2, dead: 3, left: 4 } as const;
const CAPACITY_MIN = 16;

/** Number of digest buckets. Members are assigned to them by the hash of their name. */
export const DIGEST_BUCKETS = 64;

/** `added`: a new member · `forgotten`: removed from memory · `revived`: alive again. */
export type RosterChange = "added" | "forgotten" | "revived";

/**
 * All known members, including the local one. Stores one column per property, indexed by the
 * directory's slots. This takes a fifth of the memory of one object per member; a simulation holds
 * a hundred million of them.
 */
export class Roster {
  readonly directory: Directory;
  readonly self: Slot;
  /** Digest of the alive members: equal on two nodes with equal views. */
  readonly digest: BucketDigest = new BucketDigest(DIGEST_BUCKETS);
  /** Called for each member that is added, forgotten or revived. */
  onChange: (slot: Slot, change: RosterChange) => void = () => undefined;
  #states = new Uint8Array(CAPACITY_MIN);
  #incarnations = new Uint32Array(CAPACITY_MIN);
  #announcementIds = new Uint32Array(CAPACITY_MIN);
  /** The time of the last state change, for members that are not alive. */
  readonly #changedMs = new Map<Slot, number>();
  readonly #counts = [0, 0, 0, 0, 0];

  constructor(directory: Directory, self: Announcement) {
    this.directory = directory;
    this.self = directory.retain(self.name);
    this.#insert(this.self, self);
  }

  /** Number of members in any state, including the local one. */
  get size(): number {
    return this.activeCount + this.deadCount + this.#count(NUMBERS.left);
  }

  /** Number of alive and suspect members, including the local one. */
  get activeCount(): number {
    return this.#count(NUMBERS.alive) + this.#count(NUMBERS.suspect);
  }

  /** Number of dead members, without those that left. */
  get deadCount(): number {
    return this.#count(NUMBERS.dead);
  }

  /** Number of members in each state, including the local one. */
  counts(): Record<MemberState, number> {
    const [, alive = 0, suspect = 0, dead = 0, left = 0] = this.#counts;
    return { alive, suspect, dead, left };
  }

  /** Returns the slot of a known member. */
  find(name: string): Slot | undefined {
    const slot = this.directory.find(name);
    return slot !== undefined && this.has(slot) ? slot : undefined;
  }

  has(slot: Slot): boolean {
    return (this.#states[slot] ?? 0) !== 0;
  }

  stateOf(slot: Slot): MemberState {
    const state = STATES[this.#states[slot] ?? 0] ?? "none";
    assert(state !== "none", "only what is held has a state");
    return state;
  }

  isAlive(slot: Slot): boolean {
    return this.#states[slot] === NUMBERS.alive;
  }

  /** Whether a member is alive or suspect. */
  isActive(slot: Slot): boolean {
    const state = this.#states[slot];
    return state === NUMBERS.alive || state === NUMBERS.suspect;
  }

  incarnationOf(slot: Slot): number {
    return this.#incarnations[slot] ?? 0;
  }

  announcementOf(slot: Slot): Announcement {
    assert(this.has(slot), "only what is held has announced itself");
    return this.directory.announcementOf(this.#announcementIds[slot] ?? 0);
  }

  addressOf(slot: Slot): Address {
    assert(this.has(slot), "only what is held has an address");
    return this.directory.addressOf(this.#announcementIds[slot] ?? 0);
  }

  nameOf(slot: Slot): string {
    return this.directory.nameOf(slot);
  }

  /** Time of the last state change. Not meaningful for alive members. */
  changedMsOf(slot: Slot): number {
    return this.#changedMs.get(slot) ?? -Infinity;
  }

  add(announcement: Announcement): Slot {
    const slot = this.directory.retain(announcement.name);
    assert(!this.has(slot), "a member is added once");
    this.#insert(slot, announcement);
    this.onChange(slot, "added");
    return slot;
  }

  /** Stores a member's latest announcement. */
  setAnnouncement(slot: Slot, announcement: Announcement): void {
    this.#toggleDigest(slot);
    const before = this.#announcementIds[slot] ?? 0;
    this.#announcementIds[slot] = this.directory.retainSaying(slot, announcement);
    this.directory.releaseSaying(slot, before);
    this.#incarnations[slot] = announcement.incarnation;
    this.#toggleDigest(slot);
  }

  setIncarnation(slot: Slot, incarnation: number): void {
    this.#toggleDigest(slot);
    this.#incarnations[slot] = incarnation;
    this.#toggleDigest(slot);
  }

  setState(slot: Slot, state: MemberState, nowMs: number): void {
    this.#toggleDigest(slot);
    this.#counts[this.#states[slot] ?? 0] = this.#count(this.#states[slot] ?? 0) - 1;
    this.#states[slot] = NUMBERS[state];
    this.#counts[NUMBERS[state]] = this.#count(NUMBERS[state]) + 1;
    this.#toggleDigest(slot);
    if (state !== "alive") this.#changedMs.set(slot, nowMs);
    else {
      this.#changedMs.delete(slot);
      this.onChange(slot, "revived");
    }
  }

  /** Forgets dead and left members for which `isOver` returns true; never the local one. */
  forget(isOver: (slot: Slot, changedMs: number) => boolean): void {
    for (const [slot, changedMs] of this.#changedMs) {
      if (slot === this.self || this.isActive(slot) || !isOver(slot, changedMs)) continue;
      this.#counts[this.#states[slot] ?? 0] = this.#count(this.#states[slot] ?? 0) - 1;
      this.#states[slot] = 0;
      this.directory.releaseSaying(slot, this.#announcementIds[slot] ?? 0);
      this.#changedMs.delete(slot);
      this.onChange(slot, "forgotten");
      this.directory.release(slot);
    }
  }

  /** Calls `visit` for every member in no particular order, including the local one. */
  each(visit: (slot: Slot) => void): void {
    const { end } = this.directory;
    for (let slot = 0; slot < end; slot += 1) if ((this.#states[slot] ?? 0) !== 0) visit(slot);
  }

  /** Dead members, without those that left. */
  dead(): readonly Slot[] {
    return [...this.#changedMs.keys()].filter((slot) => this.#states[slot] === NUMBERS.dead);
  }

  /** Returns an immutable copy for the application, with the given meta. */
  snapshotOf(slot: Slot, meta: Uint8Array): Member {
    const announcement = this.announcementOf(slot);
    return Object.freeze({
      name: announcement.name,
      // `addressOf` would cache the address, which costs a fifth more memory per member.
      address: toAddress(announcement),
      meta,
      state: this.stateOf(slot),
      incarnation: this.incarnationOf(slot),
      versions: announcement.versions,
      ...(announcement.extensions === SLOW && { isSlow: true as const }),
    });
  }

  #insert(slot: Slot, announcement: Announcement): void {
    this.#reserve(slot);
    this.#announcementIds[slot] = this.directory.retainSaying(slot, announcement);
    this.#incarnations[slot] = announcement.incarnation;
    this.#states[slot] = NUMBERS.alive;
    this.#counts[NUMBERS.alive] = this.#count(NUMBERS.alive) + 1;
    this.#toggleDigest(slot);
  }

  #reserve(slot: Slot): void {
    if (slot < this.#states.length) return;
    const capacity = Math.max(2 * this.#states.length, slot + 1, this.directory.end);
    const states = new Uint8Array(capacity);
    states.set(this.#states);
    this.#states = states;
    this.#incarnations = grown(this.#incarnations, capacity);
    this.#announcementIds = grown(this.#announcementIds, capacity);
  }

  #count(state: number): number {
    return this.#counts[state] ?? 0;
  }

  #toggleDigest(slot: Slot): void {
    if (!this.isActive(slot)) return;
    const hash = this.directory.hashOf(slot);
    // Includes the content, because a member that restarted quickly may announce other content
    // under the same incarnation.
    const content = hash ^ this.directory.markOf(this.#announcementIds[slot] ?? 0);
    this.digest.toggle(hash, mix32(content + Math.imul(this.#incarnations[slot] ?? 0, 0x9e3779b1)));
  }
}

function grown(column: Uint32Array, capacity: number): Uint32Array<ArrayBuffer> {
  const larger = new Uint32Array(capacity);
  larger.set(column);
  return larger;
}
