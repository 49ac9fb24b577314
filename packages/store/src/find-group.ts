// The part of a start before Raft runs: a member founds a group, or waits until one has added it.
import type { Greeting } from "./greeting.ts";
import type { LocalMember } from "./local-member.ts";
import { describeFoundingBlocker, describeJoining, describeRemoval } from "./problems.ts";
import { type Contact, isSameGroup, type MemberRecord } from "./record.ts";

/** Takes a member to the stage `member`, one step at a time. */
export class GroupFinder {
  readonly #member: LocalMember;
  /** Since when nothing has stood in the way of founding a group. */
  #readySinceMs: number | undefined;

  constructor(member: LocalMember) {
    this.#member = member;
  }

  /** Acts on the current answers of the peers. Resolves to what the member waits for, if known. */
  async step(): Promise<string | undefined> {
    const { peers, record } = this.#member;
    peers.greet(peers.addresses);
    if (record.stage === "removed") return await this.#awaitInvitation();
    const members = peers.greetings.filter(({ stage }) => stage === "member");
    const host = members.find((greeting) => includes(greeting, record));
    if (host !== undefined) {
      await this.#enter(host);
      return undefined;
    }
    if (record.stage === "new" && members.length === 0) return await this.#found();
    return await this.#askToJoin(members);
  }

  async #awaitInvitation(): Promise<string | undefined> {
    const member = this.#member;
    if (member.peers.findNotice(member.record.id, "invited") === undefined) {
      return describeRemoval(member);
    }
    await member.startOver("the group has invited it");
    return undefined;
  }

  async #askToJoin(members: readonly Greeting[]): Promise<string | undefined> {
    const member = this.#member;
    const [first] = members;
    const isOneGroup = first !== undefined && members.every((each) => isSameGroup(each, first));
    member.wantedGroup = isOneGroup ? first.founders : [];
    if (member.isDismissed) await member.save({ stage: "removed", founders: member.wantedGroup });
    else await member.save({ stage: "joining" });
    return describeJoining(member);
  }

  /**
   * Founds a group if every process in sight is new, and has the same `peers`. Only the first of
   * them decides, so that all get the same founders. The others find their ids in its greeting.
   */
  async #found(): Promise<string | undefined> {
    const { settings, platform, peers, contact } = this.#member;
    const blocker = describeFoundingBlocker(this.#member);
    if (blocker !== undefined || settings.address !== settings.peers[0]) {
      this.#readySinceMs = undefined;
      return blocker;
    }
    const nowMs = platform.clock.now();
    this.#readySinceMs ??= nowMs;
    if (nowMs < this.#readySinceMs + platform.foundingDelayMs) return undefined;
    const others = settings.peers.flatMap((address) => peers.answerOf(address)?.greeting ?? []);
    const members = [contact, ...others].map(({ id, name, address }) => ({ id, name, address }));
    await this.#enter({ founders: members.map(({ id }) => id), members });
    return undefined;
  }

  async #enter({ founders, members }: Pick<MemberRecord, "founders" | "members">): Promise<void> {
    const member = this.#member;
    // The log comes first, so that a member without one has certainly lost it.
    const log = await member.directory.openLog(member.record.id, { mustExist: false });
    await log.close();
    await member.save({ stage: "member", founders, members });
  }
}

function includes({ members }: Greeting, { id }: Pick<Contact, "id">): boolean {
  return members.some((contact) => contact.id === id);
}
