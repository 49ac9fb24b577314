import type {
  Announcement,
  DeadMessage,
  SuspectMessage,
  StateEntry,
} from "../../codec/wire-messages.ts";
import type { SuspicionReason } from "../../events.ts";
import { BoundedMap } from "../../internal/bounded-map.ts";
import type { Member } from "../../member.ts";
import type { Context } from "../context.ts";
import type { Suspicions } from "../suspicion/suspicions.ts";
import type { Slot } from "./directory.ts";
import type { LocalMember } from "./local-member.ts";
import { incarnationMax, suspicionHistoriesMax } from "../../limits.ts";
import { sendToDistributor } from "../dissemination/batches.ts";
import { sendPacket, sendWithoutGossip } from "../dissemination/packets.ts";
import { isAtSameAddress, isMetaDigest, isSameMeta, toAddress, toMember } from "./announcement.ts";
import { judgeAccusation } from "./precedence.ts";
import type { SuspicionRecord } from "./suspicion-history.ts";

/** Callbacks to other parts of the core. */
export interface MembershipHooks {
  /** Another member suspects this member. `isAsked`: it asks this node to confirm that. */
  readonly onAccused: (slot: Slot, isAsked: boolean) => void;
  /** A member has large meta that must be fetched. */
  readonly onMetaMissing: (name: string) => void;
}

/** Applies messages about other members. Member state changes only here. */
export class Membership {
  /** The history of each member's most recent suspicion, by name. */
  readonly #histories = new BoundedMap<string, SuspicionRecord>(suspicionHistoriesMax);
  readonly #ctx: Context;
  readonly #suspicions: Suspicions;
  readonly #self: LocalMember;
  readonly #hooks: MembershipHooks;

  constructor(ctx: Context, suspicions: Suspicions, self: LocalMember, hooks: MembershipHooks) {
    this.#ctx = ctx;
    this.#suspicions = suspicions;
    this.#self = self;
    this.#hooks = hooks;
  }

  memberAt(slot: Slot): Member {
    const { roster, largeMeta } = this.#ctx;
    return roster.snapshotOf(slot, largeMeta.metaOf(slot, roster.announcementOf(slot)));
  }

  historyOf(name: string): SuspicionRecord | undefined {
    const slot = this.#ctx.roster.find(name);
    const open = slot === undefined ? undefined : this.#suspicions.about(slot);
    if (open === undefined) return this.#histories.get(name);
    return { ...open, endedMs: undefined, outcome: { type: "open" } };
  }

  handleAlive(announcement: Announcement): void {
    const { roster } = this.#ctx;
    // Very old members announce no port; they use the same port as all others.
    const received =
      announcement.port === 0
        ? { ...announcement, port: roster.addressOf(roster.self).port }
        : announcement;
    const slot = roster.find(received.name);
    if (slot === undefined) this.#add(received);
    else if (slot === roster.self) this.#self.handleAlive(received);
    else if (this.#isNewAnnouncement(slot, received)) this.#update(slot, received);
    else if (!roster.isActive(slot)) this.#informReturnedMember(slot);
    else if (received.incarnation === roster.incarnationOf(slot)) this.#compare(slot, received);
  }

  /** Applies a `suspect` message. With `isLocal`, it is not rebroadcast. */
  handleSuspect(rumour: SuspectMessage, reason: SuspicionReason, isLocal: boolean): void {
    const { roster, nowMs } = this.#ctx;
    const { name, incarnation, from } = rumour;
    const slot = roster.find(name);
    if (slot === undefined || incarnation >= incarnationMax) return;
    if (slot === roster.self) {
      this.#self.handleAccusation(rumour);
      return;
    }
    const verdict = judgeAccusation(this.#knownStateOf(slot), rumour);
    if (verdict === "confirm" && this.#suspicions.confirm(slot, from)) {
      if (this.#ctx.config.gossipConfirmations) this.#ctx.broadcast(name, rumour);
      else if (from === this.#ctx.localName) this.#confirmToAccusers(slot, rumour);
    }
    if (verdict !== "suspect") return;
    const isNew = roster.isAlive(slot);
    roster.setIncarnation(slot, incarnation);
    roster.setState(slot, "suspect", nowMs);
    this.#suspicions.start(slot, from);
    if (!isLocal) this.#ctx.broadcast(name, rumour);
    else if (from === this.#ctx.localName) this.#requestConfirmations(slot, rumour);
    if (isNew) {
      this.#ctx.notify({ type: "suspect", member: this.memberAt(slot), by: from, reason });
    }
    if (from !== this.#ctx.localName) this.#hooks.onAccused(slot, isLocal);
  }

  /** Suspects a member because of this node's own observation. */
  suspect(slot: Slot, incarnation: number, reason: SuspicionReason): void {
    const { roster, localName: from } = this.#ctx;
    const rumour = { type: "suspect", name: roster.nameOf(slot), incarnation, from } as const;
    this.handleSuspect(rumour, reason, this.#ctx.keepsSuspicionsLocal);
  }

  /**
   * Resends unconfirmed local suspicions to their suspects. They may have been lost, and gossip
   * does not retransmit them.
   */
  remindSuspects(): void {
    if (!this.#ctx.keepsSuspicionsLocal || this.#suspicions.size === 0) return;
    for (const slot of this.#suspicions.unconfirmed()) this.#requestRefutation(slot);
  }

  handleDead(rumour: DeadMessage): void {
    const { roster, nowMs } = this.#ctx;
    const { name, incarnation, from } = rumour;
    const hasLeft = from === name;
    const slot = roster.find(name);
    if (slot === undefined || (incarnation >= incarnationMax && !hasLeft)) return;
    if (slot === roster.self) {
      this.#self.handleAccusation(rumour);
      return;
    }
    if (judgeAccusation(this.#knownStateOf(slot), rumour) !== "bury") return;
    roster.setIncarnation(slot, incarnation);
    const outcome = hasLeft ? ({ type: "left" } as const) : ({ type: "failed", by: from } as const);
    const suspectedMs = this.#endSuspicion(slot, outcome);
    // The member died without a suspicion on this node, so the history of an older suspicion must
    // not explain its death.
    if (suspectedMs === undefined && !hasLeft) {
      this.#histories.set(name, { accusers: [from], startedMs: nowMs, endedMs: nowMs, outcome });
    }
    roster.setState(slot, hasLeft ? "left" : "dead", nowMs);
    this.#ctx.broadcast(name, rumour);
    const member = this.memberAt(slot);
    this.#ctx.notify(hasLeft ? { type: "leave", member } : { type: "failed", member, by: from });
  }

  /**
   * Merges one member of a peer's state. A member that the peer considers dead is only suspected
   * here, so that it can refute.
   */
  merge({ announcement, state }: StateEntry): void {
    const { name, incarnation } = announcement;
    if (state === "alive" || state === "suspect") this.handleAlive(announcement);
    if (state === "left") this.handleDead({ type: "dead", name, incarnation, from: name });
    else if (state !== "alive") {
      const from = this.#ctx.config.confirmBySync ? this.#ctx.localName : "";
      const isLocal = state === "suspect" && this.#ctx.keepsSuspicionsLocal;
      this.handleSuspect({ type: "suspect", name, incarnation, from }, "exchanged", isLocal);
    }
  }

  /** Declares a suspect dead when its suspicion timeout expires. */
  declareDead(slot: Slot): void {
    const { roster, localName: from } = this.#ctx;
    if (!roster.has(slot) || roster.stateOf(slot) !== "suspect") return;
    const about = { name: roster.nameOf(slot), incarnation: roster.incarnationOf(slot) };
    this.handleDead({ type: "dead", ...about, from });
    sendToDistributor(this.#ctx, about.name);
  }

  /** Stores fetched large meta. Returns false if it does not match the member's announcement. */
  putMeta(name: string, body: Uint8Array): boolean {
    const { roster, largeMeta } = this.#ctx;
    const slot = roster.find(name);
    if (slot === undefined || !largeMeta.put(slot, roster.announcementOf(slot), body)) return false;
    if (roster.isActive(slot)) this.#ctx.notify({ type: "update", member: this.memberAt(slot) });
    return true;
  }

  isMetaMissing(slot: Slot): boolean {
    const { roster, largeMeta } = this.#ctx;
    return largeMeta.isMissing(slot, roster.announcementOf(slot));
  }

  /** Forgets members that have been dead or left for `deadRetentionMs`. */
  reap(): void {
    const { config, nowMs } = this.#ctx;
    this.#ctx.roster.forget((_slot, changedMs) => nowMs - changedMs > config.deadRetentionMs);
  }

  /** Whether an announcement of a known member changes anything. */
  #isNewAnnouncement(slot: Slot, received: Announcement): boolean {
    const { roster, config, nowMs } = this.#ctx;
    const known = roster.announcementOf(slot);
    const isNewer = received.incarnation > roster.incarnationOf(slot);
    if (isAtSameAddress(known, received)) return isNewer;
    const state = roster.stateOf(slot);
    if (state === "left") return true;
    const isFree = state === "dead" && nowMs - roster.changedMsOf(slot) >= config.nameReclaimMs;
    if (isFree || (isNewer && config.addressMayChange)) return true;
    // An old announcement that still circulates is no conflict.
    if (received.incarnation < roster.incarnationOf(slot)) return false;
    const member = { name: received.name, address: toAddress(received) };
    this.#ctx.notify({ type: "name-conflict", member });
    return false;
  }

  /**
   * Handles an announcement with an old incarnation from a member that this node considers dead or
   * left. Within `gossipToTheDeadMs`, it is just delayed gossip. Later, it means that the member
   * rejoined through nodes that had forgotten it, and does not know which incarnation to exceed.
   * This node then sends it a suspicion to refute.
   */
  #informReturnedMember(slot: Slot): void {
    const { roster, config, nowMs } = this.#ctx;
    if (nowMs - roster.changedMsOf(slot) > config.gossipToTheDeadMs) this.#requestRefutation(slot);
  }

  /** Sends a suspicion to the suspect, and to twice as many members as have to confirm it. */
  #requestConfirmations(slot: Slot, suspicion: SuspectMessage): void {
    const { roster, order, config } = this.#ctx;
    const count = 2 * config.suspicionConfirmations;
    const witnesses = order.sample(count, (other) => roster.isAlive(other));
    for (const member of [slot, ...witnesses]) {
      sendWithoutGossip(this.#ctx, roster.addressOf(member), suspicion);
    }
  }

  /**
   * Sends a confirmation directly to the members that accused the suspect. They decide, and wait
   * for confirmations.
   */
  #confirmToAccusers(slot: Slot, confirmation: SuspectMessage): void {
    const { roster } = this.#ctx;
    for (const name of this.#suspicions.about(slot)?.accusers ?? []) {
      const accuser = roster.find(name);
      if (accuser === undefined || accuser === roster.self) continue;
      sendPacket(this.#ctx, roster.addressOf(accuser), [confirmation]);
    }
  }

  /** Informs a member of this node's view, so that it refutes with a higher incarnation. */
  #requestRefutation(slot: Slot): void {
    const { roster, localName: from } = this.#ctx;
    const about = { name: roster.nameOf(slot), incarnation: roster.incarnationOf(slot) };
    sendPacket(this.#ctx, roster.addressOf(slot), [{ type: "suspect", ...about, from }]);
  }

  /** Handles an announcement with the known incarnation. It should have the same content. */
  #compare(slot: Slot, received: Announcement): void {
    const { roster } = this.#ctx;
    const known = roster.announcementOf(slot);
    if (!isAtSameAddress(known, received)) return;
    // A member that restarted quickly may announce other content under the same incarnation. Only
    // it knows which is current.
    if (!isSameMeta(known, received)) this.#requestRefutation(slot);
    // Other implementations drop our extensions when they forward an announcement. If they are
    // there, it came from a node of this package.
    const { incarnation, extensions } = received;
    if (extensions > known.extensions) {
      roster.setAnnouncement(slot, { ...known, incarnation, extensions });
    }
  }

  #add(received: Announcement): void {
    const { roster, config, hooks } = this.#ctx;
    if (roster.size >= config.membersMax) roster.forget(() => true);
    if (roster.size >= config.membersMax) return;
    if (hooks.mayJoin?.(toMember(received)) === false) return;
    const slot = roster.add(received);
    this.#spreadAnnouncement(slot, true);
    this.#ctx.notify({ type: "join", member: this.memberAt(slot), previous: undefined });
  }

  #update(slot: Slot, received: Announcement): void {
    const { roster, hooks, nowMs } = this.#ctx;
    const previous = roster.stateOf(slot);
    const known = roster.announcementOf(slot);
    const isBack = previous === "dead" || previous === "left";
    if (isBack && hooks.mayJoin?.(toMember(received)) === false) return;
    this.#ctx.largeMeta.keepPrevious(slot, known, received);
    roster.setAnnouncement(slot, received);
    const suspectedMs = this.#endSuspicion(slot, {
      type: "refuted",
      incarnation: received.incarnation,
    });
    if (suspectedMs !== undefined) this.#ctx.cpuPressure.noticeRefutation(nowMs);
    if (previous !== "alive") roster.setState(slot, "alive", nowMs);
    const isSame = isAtSameAddress(known, received) && isSameMeta(known, received);
    const isSlowdownChange =
      isSame && previous === "alive" && known.extensions !== received.extensions;
    this.#spreadAnnouncement(slot, isSlowdownChange);
    if (suspectedMs !== undefined && this.#ctx.keepsSuspicionsLocal) {
      sendToDistributor(this.#ctx, received.name);
    }
    const member = this.memberAt(slot);
    if (isBack) this.#ctx.notify({ type: "join", member, previous });
    if (suspectedMs !== undefined) this.#ctx.notify({ type: "refuted", member, suspectedMs });
    if (!isBack && !isSame) this.#ctx.notify({ type: "update", member });
  }

  /** Passes a member's new announcement on, and fetches its meta if that is large. */
  #spreadAnnouncement(slot: Slot, mayWait = false): void {
    const { config, roster, isLarge } = this.#ctx;
    const announcement = roster.announcementOf(slot);
    const isLowPriority = mayWait && isLarge && (config.joinGossipRounds ?? 1) > 1;
    this.#ctx.broadcast(announcement.name, { type: "alive", announcement }, isLowPriority);
    if (!isMetaDigest(announcement.meta)) this.#ctx.largeMeta.forget(slot);
    else if (this.isMetaMissing(slot)) this.#hooks.onMetaMissing(announcement.name);
  }

  /** Ends a suspicion and returns its duration, or undefined if the member was not suspected. */
  #endSuspicion(slot: Slot, outcome: SuspicionRecord["outcome"]): number | undefined {
    const suspicion = this.#suspicions.stop(slot);
    const { roster, nowMs } = this.#ctx;
    if (suspicion === undefined) return undefined;
    this.#histories.set(roster.nameOf(slot), { ...suspicion, endedMs: nowMs, outcome });
    return nowMs - suspicion.startedMs;
  }

  #knownStateOf(slot: Slot) {
    const { roster } = this.#ctx;
    return { state: roster.stateOf(slot), incarnation: roster.incarnationOf(slot) };
  }
}
