// Says whom a member waits for, and what the operator can do. Each text follows the member's name.
import type { NodeId, RaftNode } from "@waggle/raft";
import type { LocalMember } from "./local-member.ts";
import { isIdOf, voterIdsOf } from "./member-ids.ts";
import { isSameGroup } from "./record.ts";

const HOW_TO_RECOVER =
  "If the majority has lost its data for good, stop all members, and call recoverStore on one";

/** Returns why a new member must not found a group now; undefined if nothing prevents it. */
export function describeFoundingBlocker({ settings, peers }: LocalMember): string | undefined {
  const blockers = peers.addresses.flatMap((address) => {
    const { greeting, problem = "has not answered yet" } = peers.answerOf(address) ?? {};
    if (greeting === undefined) return `${address} ${problem}`;
    if (greeting.stage !== "new") return `${address} remembers an earlier group`;
    if (greeting.name === settings.name) return `${address} has the same name`;
    const isSameList = greeting.peers.join() === settings.peers.join();
    return isSameList ? [] : `${address} has other peers (${greeting.peers.join(", ")})`;
  });
  if (settings.mustExist) {
    return `waits for a member with data, because of mustExist${listed(blockers)}. Start one, or restore a backup with recoverStore`;
  }
  if (blockers.length === 0) return undefined;
  return `waits for its peers${listed(blockers)}. Start a member that has data. To found a new group, start all members with the same peers and secret, and with empty directories`;
}

/** Describes a member that has met a group, and is not a voter yet. */
export function describeJoining(member: LocalMember): string {
  const { peers, record, settings } = member;
  const hosts = peers.greetings.filter(({ stage }) => stage === "member");
  const [first] = hosts;
  if (first === undefined) {
    const problems = peers.addresses.map(
      (address) => `${address} ${peers.answerOf(address)?.problem ?? "is not a member"}`,
    );
    return `waits for a member of its group${listed(problems)}. Start one. If none is left, restore a backup with recoverStore, or start over: stop all members, and delete their directories, such as ${settings.directory}`;
  }
  const rival = hosts.find((host) => !isSameGroup(host, first));
  if (rival !== undefined) {
    return `waits, because ${first.address} and ${rival.address} belong to different groups. Stop the one with the wrong data, and move its directory away`;
  }
  const reason = peers.findNotice(record.id, "delayed")?.reason;
  if (reason !== undefined) return `waits for the leader to add it: ${reason}`;
  const absent = first.members.flatMap(({ id }) => describeAbsence(member, id) ?? []);
  if (absent.length * 2 < first.members.length) return "waits for the leader to add it";
  return `waits for a majority of the group to add it${listed(absent)}. ${HOW_TO_RECOVER}`;
}

export function describeRemoval({ settings }: LocalMember): string {
  return `was removed from its group. To add it again, call setMembers with ${settings.name} on a member, or delete ${settings.directory}`;
}

/** Describes a member that has no leader. Returns undefined if only an election is missing. */
export function describeMissingMajority(member: LocalMember, raft: RaftNode): string | undefined {
  const absent = voterIdsOf(raft).flatMap((id) => describeAbsence(member, id) ?? []);
  if (absent.length === 0) return undefined;
  return `waits for a majority of its group${listed(absent)}. Start these members. ${HOW_TO_RECOVER}`;
}

/** Describes the voters that a leader misses; undefined if there are none. */
export function describeMissingVoters(
  member: LocalMember,
  ids: readonly NodeId[],
): string | undefined {
  // A member that answers with a new id replaces its old one, and says itself what it waits for.
  const isBack = (id: NodeId): boolean =>
    member.peers.greetings.some(({ name }) => isIdOf(name, id));
  const absent = ids.filter((id) => !isBack(id)).flatMap((id) => describeAbsence(member, id) ?? []);
  if (absent.length === 0) return undefined;
  return `leads an incomplete group${listed(absent)}. Start these members, or remove them with setMembers`;
}

/** Describes the processes in sight that are members of another group; undefined if none is. */
export function describeRivals({ peers, record }: LocalMember): string | undefined {
  const rivals = peers.greetings
    .filter((greeting) => greeting.stage === "member" && !isSameGroup(greeting, record))
    .map(({ address }) => address);
  if (rivals.length === 0) return undefined;
  return `is in another group than ${rivals.join(" and ")}. Stop the members with the wrong data, and move their directories away`;
}

/** Says why a member of the group is missing; undefined if it answers, or was not asked. */
function describeAbsence(member: LocalMember, id: NodeId): string | undefined {
  const { peers, record, settings } = member;
  if (id === record.id) return undefined;
  const address = peers.contactOf(id)?.address;
  if (address === undefined) return `the address of member ${id} is not known`;
  if (address === settings.address) return `${address} has lost its data`;
  const { greeting, problem } = peers.answerOf(address) ?? {};
  if (problem !== undefined) return `${address} ${problem}`;
  if (greeting === undefined || greeting.id === id) return undefined;
  return `${address} has lost its data`;
}

function listed(problems: readonly string[]): string {
  return problems.length === 0 ? "" : `: ${problems.join("; ")}`;
}
