import type { Address } from "../../address.ts";
import type { Announcement } from "../../codec/wire-messages.ts";
import { assert } from "../../internal/assert.ts";
import { isSameBytes } from "../../internal/bytes.ts";
import { hashOfBytes, hashOfText } from "../../internal/hash.ts";
import { toAddress } from "./announcement.ts";

/** Identifies a name in the columns of a {@link import("./roster.ts").Roster}. */
export type Slot = number;

/** Identifies an announcement in a {@link Directory}, as a {@link Slot} identifies a name. */
export type AnnouncementId = number;

const NONE = -1;

/**
 * Maps names and announcements to small integers. Each core has its own directory, unless several
 * cores of a process share one: a simulation of 10 000 nodes then stores each name and announcement
 * once, not 10 000 times. Ids are reference-counted; call release for each retain, so that they can
 * be reused.
 */
export class Directory {
  readonly #slots = new Map<string, Slot>();
  readonly #names: string[] = [];
  readonly #hashes: number[] = [];
  readonly #users: number[] = [];
  readonly #freeSlots: Slot[] = [];
  /** The latest announcement of each name. */
  readonly #latest: AnnouncementId[] = [];
  readonly #announcements: (Announcement | undefined)[] = [];
  readonly #addresses: (Address | undefined)[] = [];
  readonly #contentHashes: number[] = [];
  readonly #announcementUsers: number[] = [];
  readonly #freeIds: AnnouncementId[] = [];

  /** All slots are lower than this. */
  get end(): number {
    return this.#names.length;
  }

  find(name: string): Slot | undefined {
    return this.#slots.get(name);
  }

  retain(name: string): Slot {
    const slot = this.#slots.get(name) ?? this.#open(name);
    this.#users[slot] = (this.#users[slot] ?? 0) + 1;
    return slot;
  }

  release(slot: Slot): void {
    const users = (this.#users[slot] ?? 0) - 1;
    this.#users[slot] = users;
    if (users > 0) return;
    this.#slots.delete(this.nameOf(slot));
    this.#freeSlots.push(slot);
  }

  nameOf(slot: Slot): string {
    return this.#names[slot] ?? "";
  }

  /** A 32-bit hash of the name, the same on all nodes. */
  hashOf(slot: Slot): number {
    return this.#hashes[slot] ?? 0;
  }

  /** Returns the id of the latest announcement of that name if it is equal, else a new id. */
  retainSaying(slot: Slot, announcement: Announcement): AnnouncementId {
    const latest = this.#latest[slot] ?? NONE;
    const known = this.#announcements[latest];
    const isKnown = known !== undefined && isSameAnnouncement(known, announcement);
    const id = isKnown ? latest : (this.#freeIds.pop() ?? this.#announcements.length);
    this.#announcementUsers[id] = isKnown ? (this.#announcementUsers[id] ?? 0) + 1 : 1;
    if (isKnown) return id;
    this.#announcements[id] = announcement;
    this.#addresses[id] = undefined;
    this.#contentHashes[id] = hashOfBytes(announcement.meta) ^ hashOfBytes(announcement.versions);
    this.#latest[slot] = id;
    return id;
  }

  releaseSaying(slot: Slot, id: AnnouncementId): void {
    const references = (this.#announcementUsers[id] ?? 0) - 1;
    this.#announcementUsers[id] = references;
    if (references > 0) return;
    this.#announcements[id] = undefined;
    this.#addresses[id] = undefined;
    this.#freeIds.push(id);
    if (this.#latest[slot] === id) this.#latest[slot] = NONE;
  }

  announcementOf(id: AnnouncementId): Announcement {
    const announcement = this.#announcements[id];
    assert(announcement !== undefined, "what is retained is there");
    return announcement;
  }

  addressOf(id: AnnouncementId): Address {
    return (this.#addresses[id] ??= toAddress(this.announcementOf(id)));
  }

  /** A 32-bit hash of meta and versions, the same on all nodes. */
  markOf(id: AnnouncementId): number {
    return this.#contentHashes[id] ?? 0;
  }

  #open(name: string): Slot {
    const slot = this.#freeSlots.pop() ?? this.#names.length;
    this.#slots.set(name, slot);
    this.#names[slot] = name;
    this.#hashes[slot] = hashOfText(name);
    this.#users[slot] = 0;
    this.#latest[slot] = NONE;
    return slot;
  }
}

function isSameAnnouncement(a: Announcement, b: Announcement): boolean {
  return (
    a.incarnation === b.incarnation &&
    a.port === b.port &&
    a.extensions === b.extensions &&
    isSameBytes(a.ip, b.ip) &&
    isSameBytes(a.meta, b.meta) &&
    isSameBytes(a.versions, b.versions)
  );
}
