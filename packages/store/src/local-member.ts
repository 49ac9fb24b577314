import { isDeepStrictEqual } from "node:util";
import type { NodeId, RaftNode } from "@waggle/raft";
import { type Connection, isTransportError } from "@waggle/transport";
import { Directory } from "./directory.ts";
import { type Greeting, GREETING_PROTOCOL, type Notice } from "./greeting.ts";
import { createMemberId, memberIdsOf } from "./member-ids.ts";
import type { Network } from "./network.ts";
import { misuse, type Settings } from "./options.ts";
import { Peers } from "./peers.ts";
import type { Platform } from "./platform.ts";
import { ProblemLog } from "./problem-log.ts";
import type { Contact, MemberRecord } from "./record.ts";
import { orTimeout } from "./time.ts";

/** How long `close` waits for the sockets and the directory after Raft, in milliseconds. */
const CLOSE_TIMEOUT_MS = 2_000;

/** This process in its group. It owns the directory and the port, which outlast a Raft node. */
export class LocalMember {
  readonly settings: Settings;
  readonly platform: Platform;
  readonly directory: Directory;
  readonly network: Network;
  readonly peers: Peers;
  readonly problems: ProblemLog;
  /** The notices in this member's greetings, by the activity that has issued them. */
  readonly notices: Map<object, readonly Notice[]> = new Map<object, readonly Notice[]>();
  /** The founders of the group that this member asks to join. */
  wantedGroup: readonly NodeId[] = [];
  raft: RaftNode | undefined;
  #record: MemberRecord;

  private constructor(
    parts: Pick<LocalMember, "settings" | "platform" | "directory" | "network" | "record">,
  ) {
    const { settings, platform, network } = parts;
    const { clock } = platform;
    this.settings = settings;
    this.platform = platform;
    this.directory = parts.directory;
    this.network = network;
    this.#record = parts.record;
    this.peers = new Peers({ settings, network, clock, ownGreeting: () => this.#greeting() });
    this.peers.suggest([this.contact, ...parts.record.members]);
    this.problems = new ProblemLog(clock, settings);
  }

  /** Locks the directory, loads or creates the record, and listens. */
  static async open(settings: Settings, platform: Platform): Promise<LocalMember> {
    const directory = await Directory.open(settings.directory, platform.disk);
    let network: Network | undefined;
    try {
      const { name, secret } = settings;
      const record =
        (await directory.load(name)) ?? (await createRecord(directory, name, platform));
      network = await platform.openNetwork(secret);
      const member = new LocalMember({ settings, platform, directory, network, record });
      await member.#listen();
      return member;
    } catch (error) {
      await Promise.allSettled([network?.close(), directory.close()]);
      throw error;
    }
  }

  /** The record as it is on disk. */
  get record(): MemberRecord {
    return this.#record;
  }

  get contact(): Contact {
    return { id: this.#record.id, name: this.settings.name, address: this.settings.address };
  }

  /** The known contacts of the group's members. */
  get members(): readonly Contact[] {
    const ids = this.raft === undefined ? [] : memberIdsOf(this.raft);
    if (ids.length === 0) return this.#record.members;
    return ids.flatMap((id) =>
      id === this.#record.id ? this.contact : (this.peers.contactOf(id) ?? []),
    );
  }

  /** Whether the group has told this member that its id is void. */
  get isDismissed(): boolean {
    const { id } = this.#record;
    const notice = this.peers.findNotice(id, "removed") ?? this.peers.findNotice(id, "invited");
    return notice !== undefined;
  }

  /** Changes the record. Peers see the change only once it is durable. */
  async save(change: Partial<MemberRecord>): Promise<void> {
    const record = { ...this.#record, ...change };
    if (isDeepStrictEqual(record, this.#record)) return;
    await this.directory.save(record);
    this.#record = record;
    this.peers.suggest(record.members);
  }

  /** Gives up the id and its log, which stays on disk, in order to join with a new id. */
  async startOver(reason: string): Promise<void> {
    const { settings, platform, directory } = this;
    const oldLog = directory.logPath(this.#record.id);
    const id = createMemberId(settings.name, platform.random);
    await this.save({ id, stage: "joining", founders: [] });
    settings.logger.warn(
      `${settings.name} joins again, because ${reason}. Afterwards, you can delete ${oldLog}`,
    );
  }

  async stopRaft(): Promise<void> {
    await this.raft?.stop();
    this.raft = undefined;
  }

  /** Stops Raft, and frees the port and the directory. Never rejects. */
  async close(): Promise<void> {
    await this.stopRaft();
    const closing = Promise.allSettled([this.network.close(), this.directory.close()]);
    await orTimeout(this.platform.clock, CLOSE_TIMEOUT_MS, closing);
  }

  #greeting(): Greeting {
    const { stage, founders } = this.#record;
    return {
      ...this.contact,
      stage,
      founders: stage === "joining" ? this.wantedGroup : founders,
      members: this.members,
      peers: this.settings.peers,
      notices: [...this.notices.values()].flat(),
    };
  }

  async #listen(): Promise<void> {
    const onConnection = (connection: Connection): void => {
      if (connection.protocol === GREETING_PROTOCOL) void this.peers.accept(connection);
      else if (this.raft === undefined) connection.destroy();
      else this.raft.accept(connection);
    };
    const { listen } = this.settings;
    for (const address of listen) {
      try {
        await this.network.listen({ address, onConnection });
        return;
      } catch (error) {
        const isTaken = isTransportError(error) && error.code === "address-in-use";
        if (isTaken || address === listen.at(-1)) throw error;
      }
    }
  }
}

async function createRecord(
  directory: Directory,
  name: string,
  { random }: Platform,
): Promise<MemberRecord> {
  const log = await directory.findLog();
  if (log !== undefined) {
    throw misuse(
      `${directory.path} has a Raft log, but no member.json. Nothing has changed. To join a` +
        ` running group, use an empty directory. To keep this data, pass ${log} to recoverStore`,
    );
  }
  const id = createMemberId(name, random);
  const record = { name, id, stage: "new", founders: [], members: [] } as const;
  await directory.save(record);
  return record;
}
