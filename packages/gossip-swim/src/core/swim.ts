import type { Address, Seed } from "../address.ts";
import type { PacketMessage, StreamMessage } from "../codec/wire-messages.ts";
import type { SwimConfig } from "../config.ts";
import type { Member } from "../member.ts";
import type { BroadcastOptions, SwimCore, SwimCounts } from "../swim.ts";
import type { Effect, StreamId, Timer } from "./effects.ts";
import type { Slot } from "./members/directory.ts";
import type { SuspicionRecord } from "./members/suspicion-history.ts";
import { noBytes } from "../codec/bytes.ts";
import { decodePacket } from "../codec/packet/decode-packet.ts";
import { isCodecError, SwimError } from "../errors.ts";
import { assert } from "../internal/assert.ts";
import { streamHeaderBytes, userMessageBytesMax } from "../limits.ts";
import { invalidValueError, copyBytesArgument, requireBytes } from "../argument-checks.ts";
import {
  type ResolvedSwimOptions,
  resolveSwimOptions,
  type SwimOptions,
  validateAddress,
  validateMeta,
} from "../options.ts";
import { checkAddress } from "../parse-address.ts";
import { Context } from "./context.ts";
import { noteBatched, gossipOverdueUpdates } from "./dissemination/batches.ts";
import { BatchDistributor } from "./dissemination/distribution.ts";
import { Gossip } from "./dissemination/gossip.ts";
import { NO_GOSSIP, sendPacket } from "./dissemination/packets.ts";
import { Membership } from "./members/membership.ts";
import { LocalMember } from "./members/local-member.ts";
import { Prober } from "./probe/prober.ts";
import { Suspicions } from "./suspicion/suspicions.ts";
import { Streams } from "./sync/streams.ts";
import { Sync } from "./sync/sync.ts";

/** The periodic timers. All others are response timeouts. */
const ROUNDS = new Set<Timer["kind"]>(["gossip", "batch", "probe-round", "sync", "reconnect"]);

/**
 * Creates a core. Call {@link SwimCore.start} to start it.
 * @throws SwimError `invalid-argument`
 */
export function createSwim(options: SwimOptions): SwimCore {
  return new Swim(resolveSwimOptions(options));
}

class Swim implements SwimCore {
  readonly #ctx: Context;
  readonly #suspicions: Suspicions;
  readonly #self: LocalMember;
  readonly #membership: Membership;
  readonly #prober: Prober;
  readonly #streams: Streams;
  readonly #sync: Sync;
  readonly #gossip: Gossip;
  readonly #distribution: BatchDistributor;
  #isStarted = false;

  constructor(options: ResolvedSwimOptions) {
    const ctx = new Context(options);
    this.#ctx = ctx;
    this.#gossip = new Gossip(ctx);
    this.#distribution = new BatchDistributor(ctx);
    this.#suspicions = new Suspicions(ctx);
    this.#self = new LocalMember(ctx);
    this.#membership = new Membership(ctx, this.#suspicions, this.#self, {
      onAccused: (slot, isAsked) => {
        if (isAsked && !ctx.hasLeft) this.#prober.probe(slot);
        else this.#prober.maybeConfirm(slot);
      },
      onMetaMissing: (name) => {
        this.#sync.metaFetches.want(name);
      },
    });
    this.#streams = new Streams(ctx);
    this.#sync = new Sync(ctx, this.#streams, this.#membership);
    this.#prober = new Prober(ctx, {
      membership: this.#membership,
      suspicions: this.#suspicions,
      streams: this.#streams,
    });
    ctx.roster.onChange = (slot, change) => {
      if (change === "added") ctx.order.add(slot);
      if (change === "forgotten") {
        ctx.order.remove(slot);
        ctx.cancelBroadcast(ctx.roster.nameOf(slot));
        ctx.largeMeta.forget(slot);
        this.#prober.forget(slot);
      }
      this.#prober.neighbour.changed(slot);
    };
    for (const announcement of options.known) {
      if (ctx.roster.find(announcement.name) === undefined) ctx.roster.add(announcement);
    }
    ctx.rumours.onFinished = (name) => {
      if (name === this.name && ctx.hasLeft) ctx.notify({ type: "leave-spread" });
    };
  }

  get name(): string {
    return this.#ctx.localName;
  }

  get address(): Address {
    return this.#ctx.roster.addressOf(this.#ctx.roster.self);
  }

  get config(): SwimConfig {
    return this.#ctx.config;
  }

  start(nowMs: number): void {
    assert(!this.#isStarted, "the core is started already");
    this.#enter(nowMs);
    this.#isStarted = true;
    this.#ctx.nowMs = nowMs;
    this.#self.announce();
    this.#prober.start();
    this.#sync.start();
  }

  handlePacket(from: Address, bytes: Uint8Array, nowMs: number): void {
    requireBytes(bytes, "a packet");
    this.#enter(nowMs);
    try {
      const { messages, dropped } = decodePacket(bytes);
      this.#ctx.malformed += dropped;
      const [first] = messages;
      const needsGossip = first?.type !== NO_GOSSIP.type || first.sequence !== NO_GOSSIP.sequence;
      this.#ctx.batched.isArriving = !needsGossip;
      for (const message of messages) this.#handleMessage(from, message, needsGossip);
    } catch (error) {
      if (!isCodecError(error)) throw error;
      this.#ctx.malformed += 1;
    } finally {
      this.#ctx.batched.isArriving = false;
    }
  }

  handleStream(request: StreamMessage, nowMs: number): StreamMessage | undefined {
    this.#enter(nowMs);
    switch (request.type) {
      case "push-pull":
        return this.#sync.answer(request);
      case "extension":
        return this.#sync.answerExtension(request);
      case "ping":
        if (request.target !== "" && request.target !== this.name) return undefined;
        return { type: "ack", sequence: request.sequence, payload: noBytes };
      case "user":
        this.#ctx.notify({ type: "user-message", payload: request.payload });
        return undefined;
      case "ack":
      case "error":
        return undefined;
    }
  }

  handleStreamAnswer(streamId: StreamId, answer: StreamMessage, nowMs: number): boolean {
    this.#enter(nowMs);
    return this.#streams.answer(streamId, answer);
  }

  handleStreamFailure(streamId: StreamId, nowMs: number): void {
    this.#enter(nowMs);
    this.#streams.answer(streamId, undefined);
  }

  handleTimer(timer: Timer, nowMs: number): void {
    const silentMs = nowMs - this.#ctx.nowMs;
    this.#enter(nowMs);
    const { cpuPressure, config } = this.#ctx;
    if (cpuPressure.isLate(timer, nowMs)) {
      const lateMs = nowMs - timer.dueMs;
      // Packets that were queued during a stall may be handled before the timer. Then `silentMs` is
      // too short.
      if (cpuPressure.noticeLate(timer, nowMs)) this.#onStall(Math.max(silentMs, lateMs));
      // An event loop runs timers before it reads packets, so the response may wait in the socket.
      if (!ROUNDS.has(timer.kind) && timer.isRepeated !== true) {
        this.#ctx.schedule({ ...timer, isRepeated: true }, Math.min(lateMs, config.stallMs));
        return;
      }
    }
    this.#fire(timer);
  }

  isAnswered(timer: Timer): boolean {
    return timer.kind === "probe-timeout" && !this.#prober.awaits(timer.sequence);
  }

  join(seeds: readonly Seed[], nowMs: number): StreamId[] {
    for (const seed of seeds) checkAddress(seed, "a seed of the core");
    this.#enter(nowMs);
    return seeds.flatMap((seed) => this.#sync.join(seed));
  }

  leave(nowMs: number): void {
    this.#enter(nowMs);
    if (this.#ctx.hasLeft) return;
    this.#prober.stop();
    this.#self.leave();
    if (this.#ctx.roster.activeCount === 0) this.#ctx.notify({ type: "leave-spread" });
    else this.#gossip.sendRound();
  }

  update(changes: { readonly meta?: Uint8Array; readonly address?: Address }, nowMs: number): void {
    const { meta, address } = changes;
    if (meta !== undefined) validateMeta(meta, this.config);
    if (address !== undefined) validateAddress(address);
    this.#enter(nowMs);
    if (this.#ctx.hasLeft) return;
    this.#self.update(changes);
    // Gossip now instead of waiting for the next round, which is half an interval away on average.
    if (this.#isStarted) this.#gossip.sendRound();
  }

  probeNow(name: string, nowMs: number): boolean {
    this.#enter(nowMs);
    const slot = this.#findOther(name);
    return slot !== undefined && !this.#ctx.hasLeft && this.#prober.probe(slot);
  }

  suspectNow(name: string, nowMs: number): boolean {
    this.#enter(nowMs);
    const { roster } = this.#ctx;
    const slot = this.#findOther(name);
    if (slot === undefined || !roster.isAlive(slot)) return false;
    this.#membership.suspect(slot, roster.incarnationOf(slot), "reported");
    return true;
  }

  broadcast(payload: Uint8Array, options: BroadcastOptions, nowMs: number): void {
    checkPayload(payload, userMessageBytesMax);
    this.#enter(nowMs);
    this.#ctx.userMessages.put(payload, options);
  }

  sendTo(
    name: string,
    payload: Uint8Array,
    { reliable, nowMs }: { readonly reliable: boolean; readonly nowMs: number },
  ): boolean {
    const { streamBytesMax } = this.config;
    checkPayload(payload, reliable ? streamBytesMax - streamHeaderBytes : userMessageBytesMax);
    this.#enter(nowMs);
    const slot = this.#findOther(name);
    if (slot === undefined) return false;
    const to = this.#ctx.roster.addressOf(slot);
    const message = { type: "user", payload: new Uint8Array(payload) } as const;
    if (reliable) return this.#streams.open(to, message, { onAnswer: () => true }) !== undefined;
    sendPacket(this.#ctx, to, [message]);
    return true;
  }

  requestExtension(
    name: string,
    request: { readonly kind: number; readonly body: Uint8Array },
    nowMs: number,
  ): StreamId | undefined {
    const body = copyBytesArgument(
      request.body,
      "a request",
      this.config.streamBytesMax - streamHeaderBytes,
    );
    this.#enter(nowMs);
    const { roster } = this.#ctx;
    const slot = this.#findOther(name);
    if (slot === undefined || roster.announcementOf(slot).extensions === 0) return undefined;
    const onAnswer = (answer: StreamMessage | undefined): boolean => answer?.type === "extension";
    const to = roster.addressOf(slot);
    return this.#streams.open(to, { type: "extension", kind: request.kind, body }, { onAnswer });
  }

  members(): Member[] {
    const { roster } = this.#ctx;
    const found = [this.#membership.memberAt(roster.self)];
    roster.each((slot) => {
      if (slot !== roster.self) found.push(this.#membership.memberAt(slot));
    });
    return found;
  }

  member(name: string): Member | undefined {
    const slot = this.#ctx.roster.find(name);
    return slot === undefined ? undefined : this.#membership.memberAt(slot);
  }

  explain(name: string): SuspicionRecord | undefined {
    return this.#membership.historyOf(name);
  }

  counts(): SwimCounts {
    const { rumours, userMessages, health } = this.#ctx;
    return {
      malformed: this.#ctx.malformed,
      stalls: this.#ctx.cpuPressure.stalls,
      slowdown: this.#ctx.slowdown,
      stretch: this.#ctx.intervalScale,
      members: this.#ctx.roster.counts(),
      queued: rumours.size + userMessages.size,
      suspects: this.#suspicions.size,
      health: health.score,
    };
  }

  drain(): Effect[] {
    if (this.#isStarted) this.#gossip.wake();
    this.#distribution.wake();
    return this.#ctx.drain();
  }

  #findOther(name: string): Slot | undefined {
    const { roster } = this.#ctx;
    const slot = roster.find(name);
    return slot === roster.self ? undefined : slot;
  }

  #handleMessage(from: Address, message: PacketMessage, needsGossip: boolean): void {
    switch (message.type) {
      case "ping":
        this.#prober.answer(from, message);
        return;
      case "indirect-ping":
        this.#prober.relay(from, message);
        return;
      case "ack":
        this.#prober.onAck(message);
        return;
      case "nack":
        this.#prober.onNack(message.sequence);
        return;
      case "alive":
        this.#membership.handleAlive(message.announcement);
        if (!needsGossip) noteBatched(this.#ctx, message);
        return;
      case "suspect":
        this.#membership.handleSuspect(message, "accused", !needsGossip);
        return;
      case "dead":
        this.#membership.handleDead(message);
        if (!needsGossip) noteBatched(this.#ctx, message);
        return;
      case "user":
        this.#ctx.notify({ type: "user-message", payload: message.payload });
    }
  }

  #fire(timer: Timer): void {
    switch (timer.kind) {
      case "gossip":
        this.#gossip.onTimer(timer.turn);
        return;
      case "batch":
        this.#distribution.onTimer(timer.turn);
        return;
      case "batch-missing":
        gossipOverdueUpdates(this.#ctx, timer.dueMs);
        return;
      case "probe-round":
        if (this.#ctx.cpuPressure.isCalm(this.#ctx.nowMs)) this.#self.setSlow(false);
        this.#prober.round(timer.turn);
        return;
      case "probe-timeout":
        this.#prober.timeout(timer.sequence);
        return;
      case "probe-deadline":
        this.#prober.deadline(timer.sequence);
        return;
      case "nacks-due":
        this.#prober.nacksDue(timer.sequence);
        return;
      case "relay-timeout":
        this.#prober.relayTimeout(timer.sequence);
        return;
      case "suspicion":
        // After leaving, this node no longer receives refutations.
        if (!this.#ctx.hasLeft) this.#suspicionDue(timer.slot, timer.turn);
        return;
      case "sync":
        if (!this.#ctx.hasLeft) this.#sync.syncRound(timer.turn);
        return;
      case "reconnect":
        if (!this.#ctx.hasLeft) this.#sync.reconnectRound(timer.turn);
    }
  }

  #suspicionDue(slot: number, generation: number): void {
    switch (this.#suspicions.fire(slot, generation)) {
      case "nothing":
        return;
      case "ping":
        this.#prober.pingSuspect(slot);
        return;
      case "declare":
        this.#membership.declareDead(slot);
    }
  }

  /** Called first for every input. */
  #enter(nowMs: number): void {
    if (!Number.isFinite(nowMs)) throw invalidValueError("nowMs must be a number", nowMs);
    if (nowMs > this.#ctx.nowMs) this.#ctx.nowMs = nowMs;
  }

  /**
   * Handles a stall of this process. Acks may have been lost, so running probes prove nothing, and
   * refutations may have been missed.
   */
  #onStall(lateMs: number): void {
    this.#ctx.health.worsen();
    if (!this.#ctx.hasLeft) {
      this.#prober.stop();
      this.#prober.start();
    }
    if (this.#ctx.slowdown > 1 && !this.#ctx.keepsSuspicionsLocal) this.#self.setSlow(true);
    this.#suspicions.prolong(lateMs);
    this.#ctx.notify({ type: "stalled", lateMs });
  }
}

function checkPayload(payload: Uint8Array, bytesMax: number): void {
  requireBytes(payload, "a message");
  if (payload.length > 0 && payload.length <= bytesMax) return;
  throw new SwimError("invalid-argument", `a message must have 1 to ${bytesMax} bytes`);
}
