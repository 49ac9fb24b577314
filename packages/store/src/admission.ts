import { isRaftNodeError, type NodeId, type RaftNode } from "@waggle/raft";
import type { Greeting, Notice } from "./greeting.ts";
import { GREETING_INTERVAL_MS, TICK_MS } from "./limits.ts";
import type { LocalMember } from "./local-member.ts";
import { isIdOf, memberIdsOf, voterIdsOf } from "./member-ids.ts";
import { isSameGroup } from "./record.ts";
import { sleep } from "./time.ts";

/** The leader's work for one process that is not a voter. */
interface Application {
  readonly cancel: AbortController;
  greeting: Greeting;
}

/**
 * The leader's part of a join. It makes each process that answers for this group a voter, in the
 * place of an earlier member with the same name, or tells it why not.
 */
export class Admission {
  readonly #member: LocalMember;
  readonly #raft: RaftNode;
  readonly #applications = new Map<NodeId, Application>();

  constructor(member: LocalMember, raft: RaftNode) {
    this.#member = member;
    this.#raft = raft;
  }

  /** Runs until the signal aborts. Each applicant has its own loop, so none blocks another. */
  async run(signal: AbortSignal): Promise<void> {
    const { peers, platform } = this.#member;
    while (!signal.aborted) {
      const voters = voterIdsOf(this.#raft);
      this.#update(
        peers.greetings.filter(
          (greeting) => isSameGroup(greeting, this.#member.record) && !voters.includes(greeting.id),
        ),
      );
      await sleep(platform.clock, TICK_MS, signal);
    }
    this.#update([]);
  }

  #update(applicants: readonly Greeting[]): void {
    for (const [id, { cancel }] of this.#applications) {
      if (applicants.some((greeting) => greeting.id === id)) continue;
      cancel.abort();
      this.#applications.delete(id);
    }
    for (const greeting of applicants) {
      const known = this.#applications.get(greeting.id);
      if (known !== undefined) known.greeting = greeting;
      else void this.#serve({ greeting, cancel: new AbortController() });
    }
  }

  async #serve(application: Application): Promise<void> {
    const { notices, platform } = this.#member;
    const { signal } = application.cancel;
    const { id } = application.greeting;
    this.#applications.set(id, application);
    while (!signal.aborted) {
      const notice = await this.#decide(application.greeting, signal).catch(
        (error: unknown): Notice => {
          return { id, type: "delayed", reason: error instanceof Error ? error.message : "" };
        },
      );
      notices.set(application, notice === undefined ? [] : [notice]);
      await sleep(platform.clock, GREETING_INTERVAL_MS, signal);
    }
    notices.delete(application);
  }

  async #decide({ id, name, stage }: Greeting, signal: AbortSignal): Promise<Notice | undefined> {
    const raft = this.#raft;
    // A deposed leader could have an outdated list of members.
    await raft.read({ signal });
    const members = memberIdsOf(raft);
    const namesakes = members.filter((other) => other !== id && isIdOf(name, other));
    if (namesakes.some((other) => this.#isActive(other))) {
      return { id, type: "delayed", reason: `another running member has the name ${name}` };
    }
    const isMember = members.includes(id) || (stage === "joining" && (await this.#add(id, signal)));
    // If its name is still in the group, it was only replaced.
    if (!isMember) return { id, type: namesakes.length > 0 ? "invited" : "removed" };
    const old = namesakes.find((other) => voterIdsOf(raft).includes(other));
    for (const other of namesakes) if (other !== old) await raft.removeMember(other, { signal });
    if (old === undefined) await raft.promoteMember(id, { signal });
    else await raft.replaceMember(old, { id }, { signal });
    return undefined;
  }

  /** Adds a learner. Resolves to false if its id was removed before. */
  async #add(id: NodeId, signal: AbortSignal): Promise<boolean> {
    try {
      await this.#raft.addLearner(id, undefined, { signal });
      return true;
    } catch (error) {
      if (isRaftNodeError(error) && error.code === "unsupported-change") return false;
      throw error;
    }
  }

  #isActive(id: NodeId): boolean {
    const { peers } = this.#raft.status().core;
    return id === this.#raft.id || peers.some((peer) => peer.id === id && peer.recentlyActive);
  }
}
