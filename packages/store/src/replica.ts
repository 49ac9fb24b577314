import { createRaftNode, type Dial, type RaftNode, RaftNodeError } from "@waggle/raft";
import {
  createObjectStore,
  type Kinds,
  type ObjectStore,
  type ObjectStoreOptions,
} from "@waggle/swarm-state/store";
import { parseAddress } from "@waggle/transport";
import { Admission } from "./admission.ts";
import { checkPeers } from "./check-peers.ts";
import type { LocalMember } from "./local-member.ts";
import { voterIdsOf } from "./member-ids.ts";
import { describeRivals } from "./problems.ts";
import { fieldsOf } from "./record.ts";

/** The object store and the Raft node of one id, from their start to their end. */
export class Replica<K extends Kinds> {
  readonly objects: ObjectStore<K>;
  readonly raft: RaftNode;
  /** Resolves when Raft begins to stop. */
  readonly stopping: Promise<void>;
  readonly #member: LocalMember;
  #failure: unknown;
  #isRemoved = false;
  #isReading = false;
  #hasRead = false;
  #isReady = false;

  private constructor(member: LocalMember, objects: ObjectStore<K>, raft: RaftNode) {
    this.#member = member;
    this.objects = objects;
    this.raft = raft;
    member.raft = raft;
    objects.connect(raft);
    raft.subscribe((event) => {
      if (event.type === "failed") this.#failure = event.error;
      if (event.type === "removed") this.#isRemoved = true;
    });
    this.stopping = raft.whileLeader(({ signal }) => new Admission(member, raft).run(signal));
  }

  /** Starts Raft on the member's log. If that is lost, starts over and resolves to undefined. */
  static async start<K extends Kinds>(
    member: LocalMember,
    options: ObjectStoreOptions<K>,
  ): Promise<Replica<K> | undefined> {
    const { settings, platform, directory, record } = member;
    const { id, founders } = record;
    const objects = createObjectStore(options);
    const bootstrap = founders.includes(id) ? { voters: founders } : undefined;
    try {
      const raft = await createRaftNode({
        ...settings.raft,
        id,
        core: { ...platform.core, bootstrap, random: platform.random },
        storage: await directory.openLog(id, { mustExist: true }),
        transport: { dial: createDial(member) },
        forwardMemberChanges: true,
        stateMachine: objects,
        clock: platform.clock,
      });
      return new Replica(member, objects, raft);
    } catch (error) {
      if (!isLogLost(error)) throw error;
      await member.startOver("its log is missing or outdated");
      return undefined;
    }
  }

  /** Whether it is a voter, and has all writes that were confirmed before its start. */
  get isReady(): boolean {
    return this.#isReady;
  }

  get hasEnded(): boolean {
    return this.isRemoved || this.raft.status().state !== "running";
  }

  get isRemoved(): boolean {
    return this.#isRemoved || this.raft.status().state === "removed" || this.#member.isDismissed;
  }

  /** Why Raft has failed, if it has. */
  get failure(): unknown {
    return this.#failure;
  }

  /** Does the periodic work. Resolves to what the member waits for or lacks, if anything. */
  async step(): Promise<string | undefined> {
    const member = this.#member;
    const problem = checkPeers(member, this.raft);
    try {
      await member.save({ members: member.members });
    } catch (error) {
      return `cannot store the addresses of its group: ${String(error)}`;
    }
    return this.#isReady ? problem : (this.#checkReadiness() ?? problem);
  }

  /**
   * Stops a replica that has ended before it was ready, and prepares the next attempt.
   * @throws the failure of Raft, unless a new id repairs it.
   */
  async retire(): Promise<void> {
    const member = this.#member;
    const { isRemoved } = this;
    await member.stopRaft();
    if (isRemoved) await member.save({ stage: "removed" });
    else if (isLogLost(this.#failure)) await member.startOver("its log is outdated");
    else throw this.#failure;
  }

  #checkReadiness(): string | undefined {
    const { peers, settings } = this.#member;
    const voters = voterIdsOf(this.raft);
    if (!voters.includes(this.raft.id)) return undefined;
    if (!this.#hasRead && !this.#isReading) void this.#read();
    // A group that is much smaller than the list may be a leftover beside the real one.
    if (voters.length * 2 <= settings.peers.length) {
      peers.greet(peers.addresses);
      const rivalry = describeRivals(this.#member);
      const hasAskedAll = peers.addresses.every((address) => peers.answerOf(address) !== undefined);
      if (rivalry !== undefined || !hasAskedAll) return rivalry;
    }
    this.#isReady = this.#hasRead;
    return undefined;
  }

  async #read(): Promise<void> {
    this.#isReading = true;
    const [{ status }] = await Promise.allSettled([this.raft.read()]);
    this.#hasRead = status === "fulfilled";
    this.#isReading = false;
  }
}

function createDial({ peers, network }: LocalMember): Dial {
  return async (id, protocol, { signal }) => {
    const contact = peers.contactOf(id);
    if (contact === undefined) {
      throw new RaftNodeError("unreachable", `no address is known for member ${id}`);
    }
    return await network.dial(parseAddress(contact.address), { protocol, signal });
  };
}

/** Recognizes the error of both Raft and its storage. */
function isLogLost(error: unknown): boolean {
  return fieldsOf(error)["code"] === "log-lost";
}
