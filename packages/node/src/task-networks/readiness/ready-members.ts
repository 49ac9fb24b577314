import type { NetworkUpdate } from "@waggle/swarm-agent";
import type { NetworkMember } from "@waggle/swarm-state";
import { Multimap } from "../../base/multimap.ts";

export interface ReadyMembersOptions {
  /**
   * Whether the task runs, as its node reports it. `undefined`: the node reports nothing about it.
   */
  readonly runs: (member: NetworkMember) => boolean | undefined;
  readonly onUpdate: (update: NetworkUpdate) => void;
}

/**
 * Passes on the managers' updates of networks, with the readiness that each task's node reports. A
 * report counts only for a task that the state wants to run, so it cannot bring back one that was
 * stopped or has ended.
 */
export class ReadyMembers {
  readonly #options: ReadyMembersOptions;
  /** As the managers sent them. */
  readonly #members = new Map<string, NetworkMember>();
  readonly #idsOfNode = new Multimap<string>();
  /** Ids of the members that were passed on with the opposite readiness. */
  readonly #corrected = new Set<string>();

  constructor(options: ReadyMembersOptions) {
    this.#options = options;
  }

  /** The member as the managers sent it. */
  get(id: string): NetworkMember | undefined {
    return this.#members.get(id);
  }

  hasNode(nodeId: string): boolean {
    return this.#idsOfNode.has(nodeId);
  }

  idsOfNode(nodeId: string): ReadonlySet<string> {
    return this.#idsOfNode.get(nodeId);
  }

  update(update: NetworkUpdate): void {
    if (update.complete) for (const id of this.#members.keys()) this.#remove(id);
    for (const key of update.removed) {
      if (key.startsWith("member/")) this.#remove(key.slice("member/".length));
    }
    const changed = update.changed.map((item) => {
      if (item.kind !== "member") return item;
      this.#members.set(item.id, item);
      this.#idsOfNode.set(item.nodeId, item.id, true);
      return this.#correct(item);
    });
    this.#options.onUpdate({ ...update, changed });
  }

  /** Call it when `runs` may have changed for these members. */
  refresh(ids: Iterable<string>): void {
    const changed: NetworkMember[] = [];
    for (const id of ids) {
      const member = this.#members.get(id);
      if (member === undefined) continue;
      const wasCorrected = this.#corrected.has(id);
      const corrected = this.#correct(member);
      if (this.#corrected.has(id) !== wasCorrected) changed.push(corrected);
    }
    if (changed.length > 0) this.#options.onUpdate({ complete: false, changed, removed: [] });
  }

  #correct(member: NetworkMember): NetworkMember {
    const isWanted = member.ready || member.isStarting === true;
    const ready = isWanted && (this.#options.runs(member) ?? member.ready);
    if (ready === member.ready) {
      this.#corrected.delete(member.id);
      return member;
    }
    this.#corrected.add(member.id);
    return { ...member, ready };
  }

  #remove(id: string): void {
    const member = this.#members.get(id);
    if (member !== undefined) this.#idsOfNode.set(member.nodeId, id, false);
    this.#members.delete(id);
    this.#corrected.delete(id);
  }
}
