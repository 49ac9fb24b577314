import type { NetworkUpdate } from "@waggle/swarm-agent";
import type { NetworkMember } from "@waggle/swarm-state";
import { type IndexedUpdate, type MemberIndex, removedMemberIds } from "../member-index.ts";

export interface ReadyMembersOptions {
  /** Gets the members with their corrected readiness. */
  readonly members: MemberIndex;
  /**
   * Whether the task runs, as its node reports it. `undefined`: the node reports nothing about it.
   */
  readonly runs: (member: NetworkMember) => boolean | undefined;
  readonly onUpdate: (update: IndexedUpdate) => void;
}

/**
 * Passes on the managers' updates of networks, with the readiness that each task's node reports. A
 * report counts only for a task that the state wants to run, so it cannot bring back one that was
 * stopped or has ended.
 */
export class ReadyMembers {
  readonly #options: ReadyMembersOptions;
  /** The members that were passed on with the opposite readiness, as the managers sent them. */
  readonly #originals = new Map<string, NetworkMember>();

  constructor(options: ReadyMembersOptions) {
    this.#options = options;
  }

  /** The member as the managers sent it. */
  get(id: string): NetworkMember | undefined {
    return this.#originals.get(id) ?? this.#options.members.get(id);
  }

  update(update: NetworkUpdate): void {
    if (update.complete) this.#originals.clear();
    for (const id of removedMemberIds(update)) this.#originals.delete(id);
    const changed = update.changed.map((item) =>
      item.kind === "member" ? this.#correct(item) : item,
    );
    this.#passOn({ ...update, changed });
  }

  /** Call it when `runs` may have changed for these members. */
  refresh(ids: Iterable<string>): void {
    const changed: NetworkMember[] = [];
    for (const id of ids) {
      const member = this.get(id);
      if (member === undefined) continue;
      const corrected = this.#correct(member);
      if (corrected.ready !== this.#options.members.get(id)?.ready) changed.push(corrected);
    }
    if (changed.length > 0) this.#passOn({ complete: false, changed, removed: [] });
  }

  #passOn(update: NetworkUpdate): void {
    const { members, onUpdate } = this.#options;
    onUpdate(members.apply(update));
  }

  #correct(member: NetworkMember): NetworkMember {
    const isWanted = member.ready || member.isStarting === true;
    const ready = isWanted && (this.#options.runs(member) ?? member.ready);
    if (ready === member.ready) {
      this.#originals.delete(member.id);
      return member;
    }
    this.#originals.set(member.id, member);
    return { ...member, ready };
  }
}
