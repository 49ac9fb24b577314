import type { Address } from "../../address.ts";
import type { Announcement, DeadMessage, SuspectMessage } from "../../codec/wire-messages.ts";
import type { Context } from "../context.ts";
import type { Slot } from "./directory.ts";
import { ipBytes } from "../../ip.ts";
import { incarnationMax } from "../../limits.ts";
import { sendToDistributor } from "../dissemination/batches.ts";
import { sendGossip, sendPacket } from "../dissemination/packets.ts";
import { SLOW } from "../cpu-pressure.ts";
import { isAtSameAddress, isSameMeta, toAddress } from "./announcement.ts";

/** The local node's own announcement. Its incarnation increases only here. */
export class LocalMember {
  readonly #ctx: Context;
  #lastConflictMs = -Infinity;

  constructor(ctx: Context) {
    this.#ctx = ctx;
  }

  get announcement(): Announcement {
    const { roster } = this.#ctx;
    return roster.announcementOf(roster.self);
  }

  /** Broadcasts the current announcement. */
  announce(): void {
    const { announcement } = this;
    this.#ctx.broadcast(announcement.name, { type: "alive", announcement });
  }

  /**
   * Handles an announcement under this node's name: forwarded by others, or from another node with
   * the same name.
   */
  handleAlive(received: Announcement): void {
    const own = this.announcement;
    if (this.#ctx.hasLeft || received.incarnation < own.incarnation) return;
    const isHere = isAtSameAddress(received, own);
    if (isHere && isSameMeta(received, own) && received.incarnation === own.incarnation) return;
    if (!isHere && !this.#mayAnswerConflict(received)) return;
    this.#raise(received.incarnation);
  }

  /** Refutes a message that says this node is suspect or dead. */
  handleAccusation({ incarnation, from }: SuspectMessage | DeadMessage): void {
    const own = this.announcement;
    if (this.#ctx.hasLeft) return;
    const { roster, rumours, slowdown } = this.#ctx;
    const accuser = roster.find(from);
    if (incarnation < own.incarnation) {
      // The sender has not received the refutation yet.
      if (!this.#answerDirectly(accuser) && !rumours.has(own.name)) this.announce();
      return;
    }
    this.#raise(incarnation, slowdown > 1 ? SLOW : own.extensions);
    // The next round of gossip may be too late for an accuser that is not slowed down. The packet
    // carries the refutation.
    if (!this.#answerDirectly(accuser) && slowdown > 1 && accuser !== undefined) {
      sendGossip(this.#ctx, roster.addressOf(accuser));
    }
    this.#ctx.health.worsen();
    this.#ctx.notify({ type: "accused", by: from, incarnation: this.announcement.incarnation });
  }

  /** Announces whether this node is slow, if that has changed. */
  setSlow(isSlow: boolean): void {
    const extensions = isSlow ? SLOW : 1;
    if (extensions !== this.announcement.extensions && !this.#ctx.hasLeft) {
      this.#raise(0, extensions);
    }
  }

  /** Changes meta or address and broadcasts the new announcement. */
  update(changes: { readonly meta?: Uint8Array; readonly address?: Address }): void {
    const { roster, largeMeta } = this.#ctx;
    const { address } = changes;
    const own = this.announcement;
    const moved = address && { ip: ipBytes(address.host) ?? own.ip, port: address.port };
    const incarnation = Math.min(own.incarnation + 1, incarnationMax);
    const meta = changes.meta && largeMeta.storeLocal(roster.self, new Uint8Array(changes.meta));
    this.#replaceAnnouncement({ ...own, ...moved, incarnation, meta: meta ?? own.meta });
  }

  /** Broadcasts that this node leaves. */
  leave(): void {
    const { roster, nowMs } = this.#ctx;
    const { name, incarnation } = this.announcement;
    roster.setState(roster.self, "left", nowMs);
    this.#ctx.broadcast(name, { type: "dead", name, incarnation, from: name });
  }

  /**
   * Sends the refutation directly to an accuser. A refutation that is waiting for a batch is not
   * piggybacked on acks, so it needs its own packet.
   */
  #answerDirectly(accuser: Slot | undefined): boolean {
    const { roster, distributor } = this.#ctx;
    if (accuser === undefined || accuser === roster.self || distributor === undefined) return false;
    const { announcement } = this;
    sendPacket(this.#ctx, roster.addressOf(accuser), [{ type: "alive", announcement }]);
    return true;
  }

  #raise(received: number, extensions = this.announcement.extensions): void {
    const own = this.announcement;
    const incarnation = Math.min(Math.max(own.incarnation, received) + 1, incarnationMax);
    this.#replaceAnnouncement({ ...own, incarnation, extensions });
    sendToDistributor(this.#ctx, own.name);
  }

  #replaceAnnouncement(announcement: Announcement): void {
    const { roster } = this.#ctx;
    roster.setAnnouncement(roster.self, announcement);
    this.announce();
  }

  /**
   * Reports a name conflict and returns true, at most once per probe interval. Two nodes with the
   * same name would otherwise raise their incarnations at gossip speed.
   */
  #mayAnswerConflict(received: Announcement): boolean {
    const { nowMs, config } = this.#ctx;
    if (nowMs - this.#lastConflictMs < config.probeIntervalMs) return false;
    this.#lastConflictMs = nowMs;
    const member = { name: received.name, address: toAddress(received) };
    this.#ctx.notify({ type: "name-conflict", member });
    return true;
  }
}
