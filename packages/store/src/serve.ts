import { type Kinds, StoreError } from "@waggle/swarm-state/store";
import { TICK_MS } from "./limits.ts";
import type { LocalMember } from "./local-member.ts";
import { memberIdsOf, voterIdsOf } from "./member-ids.ts";
import { describeRemoval } from "./problems.ts";
import type { Replica } from "./replica.ts";
import { setMembers } from "./set-members.ts";
import type { MemberInfo, SetMembersOptions, Store } from "./store.ts";
import { sleep } from "./time.ts";

/** Turns a ready replica into the store that the application gets, and runs it until its end. */
export function serve<K extends Kinds>(member: LocalMember, replica: Replica<K>): Store<K> {
  const { objects, raft } = replica;
  member.problems.resolve("is ready");
  const closed = superviseAndClose(member, replica);
  const close = async (): Promise<void> => {
    await raft.stop();
    await closed;
  };
  return Object.assign(objects, {
    raft,
    closed,
    members: () => listMembers(member, replica),
    setMembers: (names: readonly string[], options?: SetMembersOptions) =>
      setMembers(member, raft, names, options),
    close,
    [Symbol.asyncDispose]: close,
  });
}

async function superviseAndClose<K extends Kinds>(
  member: LocalMember,
  replica: Replica<K>,
): Promise<Error | undefined> {
  const stop = new AbortController();
  const supervision = supervise(member, replica, stop.signal);
  // The supervision may hang on the disk.
  await Promise.race([replica.stopping, supervision]);
  stop.abort();
  const reason = describeEnd(member, replica);
  if (reason !== undefined) member.settings.logger.error(reason.message, { error: reason });
  await member.close();
  return reason;
}

async function supervise<K extends Kinds>(
  member: LocalMember,
  replica: Replica<K>,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted && !replica.hasEnded) {
    const problem = await replica.step();
    const hasLeader = replica.raft.status().leader !== undefined;
    if (problem === undefined && hasLeader) member.problems.resolve("works normally again");
    else member.problems.update(problem);
    await sleep(member.platform.clock, TICK_MS, signal);
  }
}

function describeEnd<K extends Kinds>(member: LocalMember, replica: Replica<K>): Error | undefined {
  const { name } = member.settings;
  if (replica.isRemoved) return new StoreError("unavailable", `${name} ${describeRemoval(member)}`);
  const { failure: cause } = replica;
  if (cause === undefined) return undefined;
  const detail = cause instanceof Error ? cause.message : "no reason is known";
  return new StoreError("unavailable", `${name} has failed, and needs a restart: ${detail}`, {
    cause,
  });
}

function listMembers<K extends Kinds>(member: LocalMember, { raft }: Replica<K>): MemberInfo[] {
  const contacts = new Map(member.members.map((contact) => [contact.id, contact]));
  const members = memberIdsOf(raft).map((id) => ({
    name: contacts.get(id)?.name ?? String(id),
    address: contacts.get(id)?.address,
    id,
    isVoter: voterIdsOf(raft).includes(id),
    isLeader: raft.status().leader === id,
  }));
  return members.sort((left, right) => (left.name < right.name ? -1 : 1));
}
