import type { Address } from "@waggle/transport";
import { ADDRESSES_MAX } from "../limits.ts";
import type { AddressBook } from "./address-book.ts";
import { CANDIDATE_ADDRESSES_MAX } from "./limits.ts";

/** What a peer has told of its group. */
export interface GroupClaim {
  /** Undefined while the peer has none. */
  readonly id?: string | undefined;
}

/** An address that may be stale, or that of another group's member with the same id. */
interface Candidate {
  readonly address: Address;
  /** The group of the peer that reported this address, if known. */
  readonly groupId?: string | undefined;
  /** Whether the peer itself has reported it, and no dial has failed since. */
  readonly isAnnounced?: boolean;
  /** Whether another group has answered a dial there. */
  readonly wasForeign?: boolean;
}

/**
 * Decides which addresses enter the book, and which one to dial. An address that is not known to be
 * of this group is only a candidate, until a peer of this group answers there.
 */
export class PeerAddresses {
  /** This member's group. Undefined if it cannot have an id; it then believes every peer. */
  group: GroupClaim | undefined;
  readonly #book: AddressBook;
  readonly #onChange: (peer: number) => void;
  /** By member id, in the order in which to try them. */
  readonly #candidates = new Map<number, readonly Candidate[]>();
  /** Entries of the book at which the last dial failed. */
  readonly #failed = new Map<number, Address>();
  /** Members that have shown the id of this group. */
  readonly #identified = new Set<number>();

  /** @param onChange - Called when the entry of a member may have changed. */
  constructor(book: AddressBook, onChange: (peer: number) => void) {
    this.#book = book;
    this.#onChange = onChange;
  }

  isForeign(groupId: string | undefined): boolean {
    return groupId !== undefined && groupId !== (this.group?.id ?? groupId);
  }

  /** The address for the next dial. */
  choose(peer: number): Address | undefined {
    const entry = this.#book.get(peer);
    if (entry !== undefined && !isSame(entry, this.#failed.get(peer))) return entry;
    const all = this.#candidates.get(peer) ?? [];
    const possible = all.filter(({ groupId }) => !this.isForeign(groupId));
    const announced = possible.find(({ isAnnounced }) => isAnnounced === true);
    // Another group comes last. Its answer stops a member that has the wrong directory.
    return announced?.address ?? entry ?? (possible[0] ?? all[0])?.address;
  }

  /** All candidates, or those of one member. */
  candidates(only?: number): (readonly [number, Address])[] {
    return [...this.#candidates].flatMap(([id, all]) =>
      id === (only ?? id) ? all.map(({ address }) => [id, address] as const) : [],
    );
  }

  /** Whether another group has answered at a candidate address. */
  wasForeign(peer: number, address: Address): boolean {
    const candidate = this.#candidatesOf(peer).find((each) => isSame(address, each.address));
    return candidate?.wasForeign === true;
  }

  /** The book, and for its gaps what peers without a group id have announced. */
  toShare(): (readonly [number, Address])[] {
    const shared = new Map<number, Address>(this.#book.entries());
    for (const [id, all] of this.#candidates) {
      const own = all.find(isAnnouncedWithoutGroup);
      if (own !== undefined && !shared.has(id)) shared.set(id, own.address);
    }
    return [...shared].slice(0, ADDRESSES_MAX);
  }

  /** Takes a stored address. It only fills a gap. */
  restore(peer: number, address: Address): void {
    if (peer !== this.#book.id && this.#book.get(peer) === undefined) this.#book.set(peer, address);
    else this.suggest(peer, address, undefined);
  }

  /** Takes an address that another member has reported. Returns whether it is a new candidate. */
  suggest(peer: number, address: Address, source: GroupClaim | undefined): boolean {
    const known = [this.#book.get(peer), ...this.#candidatesOf(peer).map((each) => each.address)];
    if (peer === this.#book.id || known.some((each) => isSame(address, each))) return false;
    if (this.group === undefined && known[0] === undefined) this.#enter(peer, address);
    else this.#put(peer, { address, groupId: source?.id });
    return true;
  }

  /** Takes a peer's own address. `claim` is undefined if the peer cannot tell its group. */
  announce(peer: number, address: Address, claim: GroupClaim | undefined): void {
    const isNew = claim !== undefined && claim.id === undefined;
    // A node that is in no group yet may join this one, but not in the place of a member.
    if (isNew && this.#identified.has(peer)) return;
    const areIdsKnown = claim?.id !== undefined && this.group?.id !== undefined;
    if (this.isForeign(claim?.id)) this.#reject(peer, { address, groupId: claim?.id });
    else if (this.group === undefined || areIdsKnown) this.#enter(peer, address, claim?.id);
    else if (isNew && this.#book.get(peer) === undefined) this.#enter(peer, address);
    else if (!isSame(address, this.#book.get(peer))) {
      this.#put(peer, { address, groupId: claim?.id, isAnnounced: true });
    }
  }

  /** Records that a peer has answered at a dialled address. */
  answer(peer: number, address: Address, groupId: string | undefined): void {
    if (this.isForeign(groupId)) {
      this.#reject(peer, { address, groupId, isAnnounced: false, wasForeign: true });
      return;
    }
    const entry = this.#book.get(peer);
    // An entry that was set since the dial is newer.
    if (entry !== undefined && !isSame(entry, this.#failed.get(peer))) return;
    const mayBeStranger = groupId === undefined && this.#identified.has(peer);
    if (!mayBeStranger || isSame(address, entry)) this.#enter(peer, address, groupId);
  }

  /** Records that a peer has not answered at a dialled address. */
  fail(peer: number, address: Address): void {
    if (isSame(address, this.#book.get(peer))) this.#failed.set(peer, address);
    const all = this.#candidatesOf(peer);
    const failed = all.find((each) => isSame(address, each.address));
    if (failed === undefined) return;
    const others = all.filter((each) => each !== failed);
    this.#candidates.set(peer, [...others, { ...failed, isAnnounced: false }]);
  }

  // The address stays a candidate, because a host name may lead to this group again.
  #reject(peer: number, candidate: Candidate): void {
    this.#put(peer, candidate);
    if (!isSame(candidate.address, this.#book.get(peer))) return;
    this.#book.delete(peer);
    this.#onChange(peer);
  }

  #candidatesOf(peer: number): readonly Candidate[] {
    return this.#candidates.get(peer) ?? [];
  }

  #enter(peer: number, address: Address, groupId?: string): void {
    if (groupId !== undefined && groupId === this.group?.id) this.#identified.add(peer);
    const others = this.#candidatesOf(peer).filter((each) => !isSame(address, each.address));
    if (others.length === 0) this.#candidates.delete(peer);
    else this.#candidates.set(peer, others);
    this.#failed.delete(peer);
    this.#book.set(peer, address);
    this.#onChange(peer);
  }

  /** Adds a candidate in the first place, or updates it in its place. */
  #put(peer: number, candidate: Candidate): void {
    const all = this.#candidatesOf(peer);
    const at = all.findIndex((each) => isSame(candidate.address, each.address));
    const next = at < 0 ? [candidate, ...all] : all.with(at, { ...all[at], ...candidate });
    this.#candidates.set(peer, next.slice(0, CANDIDATE_ADDRESSES_MAX));
    for (const oldest of this.#candidates.keys()) {
      if (this.#candidates.size <= ADDRESSES_MAX) break;
      this.#candidates.delete(oldest);
    }
  }
}

function isAnnouncedWithoutGroup({ isAnnounced, groupId, wasForeign }: Candidate): boolean {
  return isAnnounced === true && groupId === undefined && wasForeign !== true;
}

export function isSame(address: Address, other: Address | undefined): boolean {
  return address.host === other?.host && address.port === other.port;
}
