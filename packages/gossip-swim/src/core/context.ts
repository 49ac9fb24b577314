import type { Announcement, RumourMessage } from "../codec/wire-messages.ts";
import type { SwimConfig } from "../config.ts";
import type { CoreEvent, MemberEvent } from "../events.ts";
import type { SwimHooks } from "../hooks.ts";
import type { RandomSource, ResolvedSwimOptions } from "../options.ts";
import type { Effect, TimerPurpose, Timer } from "./effects.ts";
import { encodeMessage } from "../codec/message/encode-message.ts";
import { assert } from "../internal/assert.ts";
import { ipBytes } from "../ip.ts";
import { smallClusterMembersMax } from "../limits.ts";
import { BatchedUpdates } from "./dissemination/batched-updates.ts";
import { BroadcastQueue } from "./dissemination/queue.ts";
import { UserMessages } from "./dissemination/user-messages.ts";
import { announcedMeta } from "./members/announcement.ts";
import { Directory, type Slot } from "./members/directory.ts";
import { LargeMeta } from "./members/large-meta.ts";
import { MemberOrder } from "./members/order.ts";
import { Roster } from "./members/roster.ts";
import { CpuPressure, SLOW } from "./cpu-pressure.ts";
import { LocalHealth } from "./probe/health.ts";

/** State that all parts of a core share. */
export class Context {
  readonly config: SwimConfig;
  readonly hooks: SwimHooks;
  readonly random: RandomSource;
  readonly roster: Roster;
  readonly order: MemberOrder;
  /** Messages about members that wait for gossip, by member name. */
  readonly rumours: BroadcastQueue;
  readonly batched: BatchedUpdates = new BatchedUpdates();
  readonly userMessages: UserMessages = new UserMessages((key) => {
    this.notify({ type: "message-spread", key });
  });
  readonly health: LocalHealth;
  readonly cpuPressure: CpuPressure;
  readonly largeMeta: LargeMeta = new LargeMeta();
  /** The current time, set with every input. */
  nowMs = 0;
  /** Packets, parts of packets, and parts of states that could not be decoded. */
  malformed = 0;
  /**
   * Whether the last round-robin probe target has the same membership view. If so, the next
   * periodic state exchange is skipped. Each sync round resets it.
   */
  isViewShared = false;
  #effects: Effect[] = [];

  constructor(options: ResolvedSwimOptions) {
    this.config = options.config;
    this.hooks = options.hooks;
    this.random = options.random;
    this.roster = new Roster(options.directory ?? new Directory(), announcementOf(options));
    this.largeMeta.storeLocal(this.roster.self, options.meta);
    this.order = new MemberOrder(options.random);
    this.rumours = new BroadcastQueue(options.name);
    this.health = new LocalHealth(options.config.healthFactorMax);
    this.cpuPressure = new CpuPressure(options.config);
  }

  get localName(): string {
    return this.roster.nameOf(this.roster.self);
  }

  /** Whether this node called `leave`. */
  get hasLeft(): boolean {
    return !this.roster.isActive(this.roster.self);
  }

  get isLarge(): boolean {
    return this.roster.size > smallClusterMembersMax;
  }

  /**
   * The member that broadcasts updates in batches: the first live one among the application's
   * distributors. Small clusters use none.
   */
  get distributor(): Slot | undefined {
    if (!this.isLarge) return undefined;
    for (const name of this.hooks.distributors?.() ?? []) {
      const slot = this.roster.find(name);
      if (slot !== undefined && this.roster.isAlive(slot)) return slot;
    }
    return undefined;
  }

  /**
   * Whether suspicions and slowdowns are sent only to the members involved instead of being
   * broadcast; see `localSuspicions`.
   */
  get keepsSuspicionsLocal(): boolean {
    return this.config.localSuspicions === true && this.isLarge;
  }

  /**
   * Multiplier of the intervals of periodic work, based on the cluster size; see `rareProbesFrom`.
   */
  get intervalScale(): number {
    return this.#factorFrom(this.config.rareProbesFrom);
  }

  /** Multiplier of the intervals of periodic work, for both cluster size and slowdown. */
  get intervalFactor(): number {
    return this.intervalScale * this.slowdown;
  }

  /** Multiplier of the ack timeout for members that are not suspect; see `patientProbesFrom`. */
  get ackTimeoutScale(): number {
    return this.#factorFrom(this.config.patientProbesFrom);
  }

  #factorFrom(members = Infinity): number {
    const share = this.roster.activeCount / members;
    return share < 1 ? 1 : 2 + Math.floor(Math.log2(share));
  }

  /** See {@link CpuPressure.slowdown}. */
  get slowdown(): number {
    return this.cpuPressure.slowdown(this.nowMs);
  }

  /**
   * Returns the slowdown factor for interactions with one member: the maximum if that member
   * announces that it is slow.
   */
  slowdownWith(slot: Slot): number {
    const isSlow = this.roster.announcementOf(slot).extensions === SLOW;
    if (isSlow) return this.config.healthFactorMax;
    return Math.max(this.slowdown, this.cpuPressure.slowdownOf(slot, this.nowMs));
  }

  /**
   * Randomly decides whether to send a packet or open a stream to a member. A slow member is
   * contacted as often as it would be if all members were equally slow.
   */
  shouldContact(slot: Slot): boolean {
    const { slowdown } = this;
    const theirs = this.slowdownWith(slot);
    return theirs <= slowdown || this.jitter(theirs) < slowdown;
  }

  emit(effect: Effect): void {
    this.#effects.push(effect);
  }

  notify(event: MemberEvent | CoreEvent): void {
    this.emit({ type: "notify", event });
  }

  /** Schedules a timer. An infinite delay schedules none. */
  schedule(purpose: TimerPurpose | Timer, delayMs: number): void {
    if (delayMs === Infinity) return;
    const inMs = Math.max(0, delayMs);
    this.emit({
      type: "schedule",
      timer: { ...purpose, dueMs: this.nowMs + inMs },
      delayMs: inMs,
    });
  }

  drain(): Effect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  /**
   * Queues a message about a member for all others. It replaces an older one about the same member.
   */
  broadcast(name: string, rumour: RumourMessage, isLowPriority = false): void {
    this.cancelBroadcast(name);
    this.#queueFor(name, rumour).put(name, encodeMessage(rumour), isLowPriority);
  }

  #queueFor(name: string, { type }: RumourMessage): BroadcastQueue {
    if (type === "suspect") return this.rumours;
    if (this.batched.isArriving && name !== this.localName) return this.batched.received;
    return this.distributor === this.roster.self ? this.batched.collected : this.rumours;
  }

  /**
   * Stops spreading the message about a member. Returns it, unless a batch has spread it already.
   */
  cancelBroadcast(name: string): Uint8Array | undefined {
    return this.batched.remove(name) ?? this.rumours.remove(name);
  }

  /** A random number in [0, below), for delays. */
  jitter(below: number): number {
    return this.random.next() * below;
  }
}

function announcementOf(options: ResolvedSwimOptions): Announcement {
  const { name, address, meta, versions, incarnation } = options;
  const ip = ipBytes(address.host);
  assert(ip !== undefined, "the address was checked");
  return {
    ...{ name, ip, versions, incarnation, port: address.port },
    meta: announcedMeta(meta),
    extensions: 1,
  };
}
