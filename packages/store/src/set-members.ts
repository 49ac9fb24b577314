import { isRaftNodeError, type NodeId, type RaftNode } from "@waggle/raft";
import { StoreError } from "@waggle/swarm-state/store";
import { SET_MEMBERS_TIMEOUT_MS_DEFAULT, TICK_MS } from "./limits.ts";
import type { LocalMember } from "./local-member.ts";
import { isIdOf, memberIdsOf, voterIdsOf } from "./member-ids.ts";
import { checkText, misuse } from "./options.ts";
import type { SetMembersOptions } from "./store.ts";
import { sleep } from "./time.ts";

/** Implements `Store.setMembers`. */
export async function setMembers(
  member: LocalMember,
  raft: RaftNode,
  names: readonly string[],
  { timeoutMs = SET_MEMBERS_TIMEOUT_MS_DEFAULT, signal }: SetMembersOptions = {},
): Promise<void> {
  checkNames(names);
  const { clock } = member.platform;
  const end = new AbortController();
  void sleep(clock, timeoutMs, signal ? AbortSignal.any([signal, end.signal]) : end.signal).then(
    () => end.abort(),
  );
  const change = new MemberChange(member, raft, names, end.signal);
  let obstacle = "the group did not answer";
  try {
    while (!end.signal.aborted && raft.status().state === "running") {
      const found = await change.step().catch((error: unknown) => {
        if (!isRaftNodeError(error)) throw error;
        return error.code === "aborted" ? obstacle : error.message;
      });
      if (found === undefined || change.hasLeft) return;
      obstacle = found;
      await sleep(clock, TICK_MS, end.signal);
    }
  } finally {
    end.abort();
    member.notices.delete(change);
  }
  if (change.hasLeft) return;
  if (raft.status().state !== "running") obstacle = "this member has stopped";
  const current = member.members.map(({ name }) => name).sort();
  throw new StoreError(
    "unavailable",
    `setMembers has not finished: ${obstacle}. As far as this member knows, the group has ${current.join(", ")}. A repeated call continues`,
  );
}

class MemberChange {
  readonly #member: LocalMember;
  readonly #raft: RaftNode;
  readonly #wanted: readonly string[];
  readonly #signal: AbortSignal;
  #isLeaving = false;

  constructor(member: LocalMember, raft: RaftNode, wanted: readonly string[], signal: AbortSignal) {
    this.#member = member;
    this.#raft = raft;
    this.#wanted = wanted;
    this.#signal = signal;
  }

  /** Whether this member has removed itself, which is the last step. */
  get hasLeft(): boolean {
    return this.#isLeaving && this.#raft.status().state === "removed";
  }

  /** Does what can be done now. Resolves to what is in the way, or to undefined at the end. */
  async step(): Promise<string | undefined> {
    const { peers, notices } = this.#member;
    peers.greet(peers.addresses);
    await this.#raft.read({ signal: this.#signal });
    const names = this.#wanted.map((entry) => this.#nameOf(entry));
    const isWanted = (id: NodeId): boolean => names.some((name) => isIdOf(name, id));
    const voters = voterIdsOf(this.#raft).filter(isWanted);
    const missing = names.filter((name) => !voters.some((id) => isIdOf(name, id)));
    const removed = peers.greetings.filter(
      ({ name, stage }) => stage === "removed" && missing.includes(name),
    );
    notices.set(
      this,
      removed.map(({ id }) => ({ id, type: "invited" })),
    );
    if (missing.length > 0) return `${missing.join(" and ")} must be started, to join`;
    const surplus = memberIdsOf(this.#raft).filter((id) => !isWanted(id));
    if (surplus.length === 0) return undefined;
    const running = voters.filter((id) => this.#isRunning(id));
    const [successor] = running;
    if (successor === undefined || running.length * 2 <= voters.length) {
      return `only ${running.length} of the ${voters.length} remaining members answer`;
    }
    await this.#remove(surplus, successor);
    return undefined;
  }

  /** Removes stopped members first, which keeps the majority, and this member last. */
  async #remove(ids: readonly NodeId[], successor: NodeId): Promise<void> {
    const raft = this.#raft;
    const rankOf = (id: NodeId): number => (id === raft.id ? 2 : Number(this.#isRunning(id)));
    for (const id of ids.toSorted((left, right) => rankOf(left) - rankOf(right))) {
      if (raft.status().leader === id) await raft.transferLeadership(successor);
      this.#isLeaving = id === raft.id;
      await raft.removeMember(id, { signal: this.#signal });
    }
  }

  #nameOf(entry: string): string {
    const { peers, members } = this.#member;
    const address = entry.trim().toLowerCase();
    return [...peers.greetings, ...members].find((each) => each.address === address)?.name ?? entry;
  }

  #isRunning(id: NodeId): boolean {
    return id === this.#raft.id || this.#member.peers.greetings.some((each) => each.id === id);
  }
}

function checkNames(names: unknown): void {
  if (!Array.isArray(names) || names.length === 0) {
    throw misuse('setMembers needs an array with at least one name, such as ["app-0"]');
  }
  for (const name of names) checkText("each name", name);
}
