import type { Message, NodeId } from "@waggle/raft-core";
import type { PeerConnection } from "./connection.ts";
import type { ResolvedOptions } from "../options.ts";
import { logOnce } from "../guards/observers.ts";
import { isCode } from "../internal/is-code.ts";
import { INBOUND_CONNECTIONS_MAX, INBOUND_CONNECTIONS_PER_PEER_MAX } from "../limits.ts";
import {
  FORWARD_PROTOCOL,
  MEMBERS_PROTOCOL,
  RAFT_PROTOCOL,
  SNAPSHOT_PROTOCOL,
} from "./connection.ts";
import { type ProposalHandler, serveForwarding } from "./forwarding.ts";
import { decodeHello, decodeMessages, encodeNonMemberNotice, protocolError } from "./frames.ts";
import type { Frames, Hello, NonMemberNotice } from "./frames.ts";
import { type MemberService, serveMemberRequest } from "./member-requests.ts";
import { firstFrame } from "./peer-link.ts";
import { type PeerReport, type ReportExchange, unwrapReport } from "./report.ts";
import { SnapshotReceiver, type SnapshotReceiverDependencies } from "./snapshot-receiver.ts";

/** The messages of one frame and their connection. */
export interface InboundFrame {
  readonly from: NodeId;
  readonly messages: readonly Message[];
  readonly byteLength: number;
}

/** Handlers for received data. */
export interface InboundDependencies {
  readonly options: Pick<
    ResolvedOptions,
    "id" | "formerIds" | "clock" | "logger" | "limits" | "recorder"
  >;
  /**
   * Handles a frame of messages. Resolves when the node can accept more.
   * @throws if the messages are invalid.
   */
  readonly onMessages: (frame: InboundFrame) => Promise<void>;
  /** Returns the non-member notice for a peer that is not a member; undefined for a member. */
  readonly nonMemberNoticeFor: (peer: NodeId) => NonMemberNotice | undefined;
  readonly reports: ReportExchange;
  readonly offer: ProposalHandler;
  readonly snapshots: SnapshotReceiverDependencies["snapshots"];
}

/** A peer with a connection for messages. */
interface MessagePeer {
  readonly from: NodeId;
  readonly connection: PeerConnection;
  /** Its latest report. */
  report?: PeerReport | undefined;
  /** Whether its last frame was handled. */
  isAdmitted: boolean;
  /** Index of the last non-member notice that was sent to it. */
  noticeIndex: number;
  isSendingNotice: boolean;
}

/** Handles inbound connections. */
export class Inbound {
  readonly #deps: InboundDependencies;
  /** Oldest first, with the node id from the hello frame. */
  readonly #connections = new Map<PeerConnection, NodeId | undefined>();
  readonly #messagePeers = new Set<MessagePeer>();
  readonly #receiver: SnapshotReceiver;
  readonly #onContractViolation: (error: unknown) => void;
  #closed = false;
  #memberService: MemberService | undefined;

  constructor(deps: InboundDependencies) {
    this.#deps = deps;
    this.#onContractViolation = logOnce(deps.options.logger, "an inbound connection has a mistake");
    this.#receiver = new SnapshotReceiver(deps);
  }

  /** Whether a peer waits for the response to a membership change. */
  get hasMemberRequest(): boolean {
    return [...this.#connections.keys()].some(({ protocol }) => protocol === MEMBERS_PROTOCOL);
  }

  /** Takes over a connection. An error closes only this connection. */
  accept(connection: PeerConnection, onSender?: (id: NodeId) => void): void {
    if (this.#closed || this.#connections.size >= INBOUND_CONNECTIONS_MAX) {
      connection.destroy();
      return;
    }
    this.#connections.set(connection, undefined);
    void this.#serve(connection, onSender).finally(() => this.#connections.delete(connection));
  }

  /** Registers the handler for membership changes that peers forward. */
  serveMembers(service: MemberService): void {
    this.#memberService = service;
  }

  /** Notifies peers that are no longer members. Called after a membership change. */
  notifyNonMembers(): void {
    for (const caller of this.#messagePeers) this.#notifyIfNonMember(caller);
  }

  destroy(): void {
    this.#closed = true;
    this.#receiver.destroy();
    for (const connection of this.#connections.keys()) connection.destroy();
  }

  async #serve(connection: PeerConnection, onSender?: (id: NodeId) => void): Promise<void> {
    try {
      const frames = connection.frames[Symbol.asyncIterator]();
      const first = await firstFrame(connection, frames, this.#deps.options.clock);
      if (first.done !== true) {
        const hello = decodeHello(first.value);
        this.#checkMember(connection, hello.from);
        this.#evictOldestConnection(connection, hello.from);
        if (this.#deps.options.formerIds.includes(hello.to)) {
          await this.#dismiss(connection, hello.from);
        } else {
          this.#checkTarget(hello);
          onSender?.(hello.from);
          await this.#read(connection, frames, hello.from);
        }
      }
      await connection.close();
    } catch (error) {
      if (isCode(error, "invalid-argument")) this.#onContractViolation(error);
      this.#deps.options.logger.debug("an inbound connection failed", { error });
      connection.destroy();
    }
  }

  #checkMember(connection: PeerConnection, from: NodeId): void {
    try {
      connection.checkMember?.(from);
    } catch (error) {
      this.#deps.options.logger.warn("refused a peer that is not the member it names", { error });
      throw error;
    }
  }

  // Enforces the per-peer connection limit by closing the oldest: a member that dials again has
  // lost its earlier connections.
  #evictOldestConnection(connection: PeerConnection, from: NodeId): void {
    this.#connections.set(connection, from);
    const own = [...this.#connections].filter(([, peer]) => peer === from);
    if (own.length > INBOUND_CONNECTIONS_PER_PEER_MAX) own[0]?.[0].destroy();
  }

  #checkTarget({ to, groupId }: Hello): void {
    const { id } = this.#deps.options;
    if (groupId !== undefined && groupId !== (this.#deps.reports.groupId ?? groupId)) {
      throw protocolError("the peer belongs to another group");
    }
    if (to !== id) {
      throw protocolError(
        `a peer connected to node ${to}, but this is node ${id}; check the addresses`,
      );
    }
  }

  // Turns away a peer from a group that this node formerly belonged to. None of its messages may
  // reach the current group.
  async #dismiss(connection: PeerConnection, from: NodeId): Promise<void> {
    const notice = this.#deps.nonMemberNoticeFor(from);
    if (notice === undefined || connection.protocol !== RAFT_PROTOCOL) return;
    await connection.send(encodeNonMemberNotice({ ...notice, wasRemoved: true }));
  }

  async #read(connection: PeerConnection, frames: Frames, from: NodeId): Promise<void> {
    switch (connection.protocol) {
      case RAFT_PROTOCOL:
        await this.#readMessages(connection, frames, from);
        return;
      case SNAPSHOT_PROTOCOL:
        await this.#receiver.serve(connection, frames, from);
        return;
      case FORWARD_PROTOCOL:
        await serveForwarding(connection, frames, (data, term, onAnswer) => {
          // A removed member would never see the result.
          if (this.#deps.nonMemberNoticeFor(from) === undefined) {
            this.#deps.offer(data, term, onAnswer);
          } else onAnswer("not-leader");
        });
        return;
      case MEMBERS_PROTOCOL: {
        // A removed member may not change the membership.
        const isMember = this.#deps.nonMemberNoticeFor(from) === undefined;
        if (this.#memberService === undefined || !isMember) return;
        const { clock } = this.#deps.options;
        const nextFrame = () => firstFrame(connection, frames, clock);
        await serveMemberRequest(connection, nextFrame, this.#memberService);
        return;
      }
      default:
        throw protocolError(`unknown protocol ${connection.protocol}`);
    }
  }

  async #readMessages(connection: PeerConnection, frames: Frames, from: NodeId): Promise<void> {
    const caller: MessagePeer = {
      from,
      connection,
      isAdmitted: false,
      noticeIndex: 0,
      isSendingNotice: false,
    };
    this.#messagePeers.add(caller);
    try {
      for (let next = await frames.next(); next.done !== true; next = await frames.next()) {
        const all = decodeMessages(next.value);
        for (const message of all) checkSender(message, from);
        const report = unwrapReport(all[0]);
        const wasAdmitted = caller.isAdmitted;
        this.#admit(caller, report);
        // Respond with this node's report on the same connection: this node may never dial the
        // peer, or may have a different address for its id.
        if (!(wasAdmitted && caller.isAdmitted)) {
          await connection.send(this.#deps.reports.current);
        }
        if (!caller.isAdmitted) continue;
        const messages = report === undefined ? all : all.slice(1);
        await this.#deps.onMessages({ from, messages, byteLength: next.value.byteLength });
        this.#notifyIfNonMember(caller);
      }
    } finally {
      this.#messagePeers.delete(caller);
    }
  }

  // Decides whether to accept a peer's messages. A rejected peer stays connected until it has
  // received this node's report, and then disconnects.
  #admit(caller: MessagePeer, report: PeerReport | undefined): void {
    const { reports } = this.#deps;
    caller.report = report ?? caller.report;
    if (caller.report === undefined) {
      throw protocolError("the peer has sent no report. Upgrade it to @waggle/raft 2.0.0 first");
    }
    caller.isAdmitted =
      report !== undefined || !caller.isAdmitted
        ? reports.receive(caller.from, caller.report)
        : reports.admits(caller.from, caller.report);
  }

  // Notifies a peer if it is not a member. Its messages are still handled, because it may be a new
  // leader whose addition is not yet known here. A peer that disconnects on this notice thus still
  // delivers one frame per connection.
  #notifyIfNonMember(caller: MessagePeer): void {
    if (!caller.isAdmitted) return;
    const notice = this.#deps.nonMemberNoticeFor(caller.from);
    if (notice === undefined || notice.index <= caller.noticeIndex || caller.isSendingNotice) {
      return;
    }
    void this.#sendNotice(caller, notice);
  }

  async #sendNotice(caller: MessagePeer, notice: NonMemberNotice): Promise<void> {
    caller.noticeIndex = notice.index;
    caller.isSendingNotice = true;
    try {
      await caller.connection.send(encodeNonMemberNotice(notice));
    } catch (error) {
      this.#deps.options.logger.debug("could not inform a removed member", { error });
    }
    caller.isSendingNotice = false;
  }
}

// Checks a message's sender against its connection. A transfer request names the future leader as
// sender; a read request may be forwarded.
function checkSender({ type, from: name }: Message, from: NodeId): void {
  const mayForward = type === "transfer-leader" || type === "read-index";
  if ((name === from || mayForward) && type !== "snapshot") return;
  throw protocolError(`node ${from} sent a ${type} message in the name of another node`);
}
