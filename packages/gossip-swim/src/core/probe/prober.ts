import type { Address } from "../../address.ts";
import type {
  AckMessage,
  IndirectPingMessage,
  PacketMessage,
  PingMessage,
  PingSource,
  StreamMessage,
} from "../../codec/wire-messages.ts";
import { BoundedMap } from "../../internal/bounded-map.ts";
import type { Context } from "../context.ts";
import type { Slot } from "../members/directory.ts";
import type { Membership } from "../members/membership.ts";
import type { Suspicions } from "../suspicion/suspicions.ts";
import type { Streams } from "../sync/streams.ts";
import { noBytes } from "../../codec/bytes.ts";
import { ipText } from "../../ip.ts";
import { probesMax, relaysMax } from "../../limits.ts";
import { repeatBatches } from "../dissemination/batches.ts";
import { sendPacket } from "../dissemination/packets.ts";
import { toAddress } from "../members/announcement.ts";
import { RoundTimer } from "../round.ts";
import { ackPayload, hasSameView, slowdownIn } from "./ack-payload.ts";
import { Neighbour } from "./neighbour.ts";

/** Index of the highest protocol version that a member understands. */
const NEWEST_UNDERSTOOD = 1;
const UNDERSTANDS_STREAM_PING = 3;
const UNDERSTANDS_NACK = 4;

interface Probe {
  readonly slot: Slot;
  /** Incarnation at the start of the probe. The verdict applies to this one only. */
  readonly incarnation: number;
  readonly startedMs: number;
  readonly deadlineMs: number;
  /** Number of relays that must send a nack if they get no ack. */
  nacksExpected: number;
  nacks: number;
  isOver: boolean;
}

/** A ping on behalf of another member. */
interface Relay {
  readonly requester: Address;
  readonly requesterSequence: number;
  readonly wantsNack: boolean;
}

interface ProberDependencies {
  readonly membership: Membership;
  readonly suspicions: Suspicions;
  readonly streams: Streams;
}

/**
 * The failure detector. Probes one member per interval in round-robin order, the ring successor,
 * and any member on request.
 */
export class Prober {
  readonly #ctx: Context;
  readonly #deps: ProberDependencies;
  readonly #round: RoundTimer;
  /** Relayed pings by this node's own sequence number. */
  readonly #relays = new BoundedMap<number, Relay>(relaysMax);
  readonly #probes = new Map<number, Probe>();
  readonly #probed = new Set<Slot>();
  readonly neighbour: Neighbour;
  #sequence: number;
  /** The last round-robin probe target. */
  #roundRobinTarget: Slot | undefined;

  constructor(ctx: Context, deps: ProberDependencies) {
    this.#ctx = ctx;
    this.#deps = deps;
    this.#round = new RoundTimer(ctx, "probe-round");
    this.neighbour = new Neighbour(ctx.roster);
    this.#sequence = Math.floor(ctx.random.next() * 2 ** 32);
  }

  /** Starts or restarts the rounds after a random part of the interval. */
  start(): void {
    this.#round.set(this.#ctx.jitter(this.#intervalMs()));
  }

  #intervalMs(): number {
    return this.#ctx.intervalFactor * this.#ctx.config.probeIntervalMs;
  }

  /** Ends the rounds and drops all probes without a verdict. */
  stop(): void {
    this.#probes.clear();
    this.#probed.clear();
    this.#round.stop();
  }

  round(generation: number): void {
    if (!this.#round.isDue(generation)) return;
    const { config, order, roster, slowdown } = this.#ctx;
    this.#round.set(this.#intervalMs());
    this.#deps.membership.remindSuspects();
    if (!config.parallelProbes && this.#probed.size > 0) return;
    const onLap = (): void => {
      this.#deps.membership.reap();
    };
    const isResting = config.neighbourProbe && (this.#deps.suspicions.size === 0 || slowdown > 1);
    if (!isResting || generation % (config.restingProbeRounds ?? 1) === 0) {
      this.#roundRobinTarget = order.next((slot) => roster.isActive(slot), onLap);
      if (this.#roundRobinTarget !== undefined) this.#begin(this.#roundRobinTarget);
    }
    const next = config.neighbourProbe ? this.neighbour.get() : undefined;
    if (next !== undefined) this.#begin(next);
    this.#probeBeyondSuspects();
  }

  /**
   * Probes the member that a suspect successor would normally monitor. This is needed because a
   * local suspicion does not make other members probe more.
   */
  #probeBeyondSuspects(): void {
    if (!this.#ctx.keepsSuspicionsLocal || !this.#ctx.config.neighbourProbe) return;
    const next = this.neighbour.firstAlive();
    if (next !== undefined && next !== this.neighbour.get()) this.#begin(next);
  }

  /** Whether a ping of this node still waits for its ack. */
  awaits(sequence: number): boolean {
    return this.#probes.has(sequence);
  }

  /** Probes a member on request. Returns true if a probe of it is in flight. */
  probe(slot: Slot): boolean {
    return this.#probes.size < probesMax
      ? this.#begin(slot, { isUrgent: true })
      : this.#probed.has(slot);
  }

  /**
   * Probes a member that others suspect: soon enough for a confirmation, but in a large cluster
   * only from some of the members.
   */
  maybeConfirm(slot: Slot): void {
    const { roster, config, random, hasLeft } = this.#ctx;
    if (!config.confirmAtOnce || hasLeft || !roster.isActive(slot)) return;
    const wanted = 2 * (config.suspicionConfirmations + 1);
    if (random.next() < wanted / roster.activeCount / this.#ctx.slowdownWith(slot)) {
      this.probe(slot);
    }
  }

  #begin(slot: Slot, { isUrgent = false } = {}): boolean {
    if (this.#probed.has(slot)) return true;
    const { config, roster, health, nowMs } = this.#ctx;
    if (!roster.isActive(slot)) return false;
    const timeoutScale = isUrgent || !roster.isAlive(slot) ? 1 : this.#ctx.ackTimeoutScale;
    const factor = this.#ctx.slowdownWith(slot) * timeoutScale;
    const sequence = this.#nextSequence();
    const allowedMs = config.probeIntervalMs * Math.max(health.factor, factor);
    this.#probes.set(sequence, {
      slot,
      incarnation: roster.incarnationOf(slot),
      startedMs: nowMs,
      deadlineMs: nowMs + allowedMs,
      nacksExpected: 0,
      nacks: 0,
      isOver: false,
    });
    this.#probed.add(slot);
    this.#ctx.schedule({ kind: "probe-timeout", sequence }, factor * config.probeTimeoutMs);
    this.#ping(slot, sequence);
    return true;
  }

  /** Drops the probes of a forgotten member, because its slot can be reused. */
  forget(slot: Slot): void {
    this.#probed.delete(slot);
    for (const [sequence, probe] of this.#probes) {
      if (probe.slot === slot) this.#probes.delete(sequence);
    }
  }

  /**
   * Pings a suspect once more before it is declared dead. A probe that is already in flight may end
   * too early for that.
   */
  pingSuspect(slot: Slot): void {
    this.#probed.delete(slot);
    this.#begin(slot);
  }

  /**
   * The direct ping was not acknowledged in time: asks other members to ping, and tries a stream.
   */
  timeout(sequence: number): void {
    const probe = this.#probes.get(sequence);
    if (probe === undefined) return;
    const { config, roster, order, nowMs, slowdown } = this.#ctx;
    const { slot } = probe;
    const leftMs = Math.max(
      slowdown > 1 ? slowdown * (config.probeIntervalMs - config.probeTimeoutMs) : 0,
      probe.deadlineMs - nowMs,
    );
    this.#ctx.schedule({ kind: "probe-deadline", sequence }, leftMs);
    const { ip, port, name: target, versions } = roster.announcementOf(slot);
    const helpers = order.sample(
      config.indirectProbes,
      (other) => other !== slot && roster.isAlive(other),
    );
    for (const helper of helpers) {
      const wantsNack = understands(roster.announcementOf(helper).versions, UNDERSTANDS_NACK);
      if (wantsNack) probe.nacksExpected += 1;
      const source = this.#ownSource();
      const request: IndirectPingMessage = {
        type: "indirect-ping",
        ...{ sequence, target, ip, port, wantsNack, source },
      };
      sendPacket(this.#ctx, roster.addressOf(helper), [request]);
    }
    // Skip the TCP probe for a suspect: several members probe it concurrently, and their
    // connections would overwhelm a node that is merely slow.
    if (!roster.isAlive(slot)) return;
    // In a large cluster that is short of CPU, so many acks are late that the handshakes would
    // prolong the shortage.
    if (this.#ctx.keepsSuspicionsLocal && this.#ctx.slowdownWith(slot) > 1) return;
    if (!config.streamProbe || !understands(versions, UNDERSTANDS_STREAM_PING)) return;
    const ping: PingMessage = { type: "ping", sequence, target, source: this.#ownSource() };
    const onAnswer = (answer: StreamMessage | undefined): boolean => {
      if (answer?.type !== "ack" || answer.sequence !== sequence) return false;
      this.onAck(answer);
      return true;
    };
    this.#deps.streams.open(roster.addressOf(slot), ping, { onAnswer, timeoutMs: leftMs });
  }

  deadline(sequence: number): void {
    const probe = this.#probes.get(sequence);
    if (probe === undefined || probe.isOver) return;
    const { config, health } = this.#ctx;
    probe.isOver = true;
    this.#probed.delete(probe.slot);
    if (probe.nacksExpected === 0) health.worsen();
    this.#ctx.schedule({ kind: "nacks-due", sequence }, this.#ctx.slowdown * config.lateNacksMs);
    this.#deps.membership.suspect(probe.slot, probe.incarnation, "no-answer");
    this.#probeBeyondSuspects();
  }

  /**
   * Counts missing nacks against this node's own health: silent relays suggest that its own
   * connection is bad.
   */
  nacksDue(sequence: number): void {
    const probe = this.#probes.get(sequence);
    if (probe?.isOver !== true) return;
    this.#probes.delete(sequence);
    this.#ctx.health.worsen(probe.nacksExpected - probe.nacks);
  }

  onNack(sequence: number): void {
    const probe = this.#probes.get(sequence);
    if (probe !== undefined && probe.nacks < probe.nacksExpected) probe.nacks += 1;
  }

  /** Handles an ack for this node's probe, or forwards it for a relayed one. */
  onAck({ sequence, payload }: Pick<AckMessage, "sequence" | "payload">): void {
    const { health, hooks, roster, nowMs } = this.#ctx;
    const probe = this.#probes.get(sequence);
    if (probe !== undefined) {
      this.#probes.delete(sequence);
      this.#ctx.cpuPressure.noticeAck(probe.slot, slowdownIn(payload), nowMs);
      // Even after the verdict, an ack shows that the suspect is alive.
      this.#deps.suspicions.answered(probe.slot);
      if (probe.isOver) return;
      this.#probed.delete(probe.slot);
      health.improve();
      this.#compareViews(probe.slot, payload);
      const isDirect = nowMs - probe.startedMs <= this.#ctx.config.probeTimeoutMs;
      if (isDirect && hooks.onRoundTrip !== undefined) {
        hooks.onRoundTrip(roster.nameOf(probe.slot), nowMs - probe.startedMs, payload);
      }
      return;
    }
    const relay = this.#relays.take(sequence);
    if (relay === undefined) return;
    const ack: AckMessage = { type: "ack", sequence: relay.requesterSequence, payload: noBytes };
    sendPacket(this.#ctx, relay.requester, [ack]);
  }

  #compareViews(slot: Slot, payload: Uint8Array): void {
    const { batched, config } = this.#ctx;
    const isSame = hasSameView(this.#ctx, payload);
    if (slot === this.#roundRobinTarget) this.#ctx.isViewShared = isSame;
    if (!isSame) repeatBatches(this.#ctx, slot);
    else if (!config.neighbourProbe || slot === this.neighbour.get()) batched.forgetReceived();
  }

  /**
   * Answers a ping, unless it is for another node. A pinging member that is suspect or dead here
   * learns this with the answer.
   */
  answer(from: Address, ping: PingMessage): void {
    const { localName, hooks, roster } = this.#ctx;
    if (ping.target !== "" && ping.target !== localName) return;
    const sender = ping.source === undefined ? undefined : roster.find(ping.source.name);
    const supportsExtensions = sender !== undefined && roster.announcementOf(sender).extensions > 0;
    const payload = hooks.ackPayload?.() ?? (supportsExtensions ? ackPayload(this.#ctx) : noBytes);
    const messages: PacketMessage[] = [{ type: "ack", sequence: ping.sequence, payload }];
    if (sender !== undefined && this.#ctx.config.lastPing) {
      messages.push(...this.#accusation(sender));
    }
    sendPacket(this.#ctx, sourceAddress(ping.source, from), messages);
  }

  /** Pings a member on behalf of another one. */
  relay(from: Address, request: IndirectPingMessage): void {
    const { config, roster } = this.#ctx;
    const { target, wantsNack, sequence: requesterSequence } = request;
    const sequence = this.#nextSequence();
    const requester = sourceAddress(request.source, from);
    this.#relays.set(sequence, { requester, requesterSequence, wantsNack });
    this.#ctx.schedule(
      { kind: "relay-timeout", sequence },
      this.#ctx.slowdown * config.nackAfterMs,
    );
    // Uses the known address if the target is a member, so that a request cannot direct these pings
    // elsewhere.
    const slot = roster.find(target);
    const to =
      slot === undefined
        ? { host: ipText(request.ip), port: request.port || roster.addressOf(roster.self).port }
        : roster.addressOf(slot);
    sendPacket(this.#ctx, to, [{ type: "ping", sequence, target, source: this.#ownSource() }]);
  }

  relayTimeout(sequence: number): void {
    const relay = this.#relays.take(sequence);
    if (relay?.wantsNack !== true) return;
    sendPacket(this.#ctx, relay.requester, [{ type: "nack", sequence: relay.requesterSequence }]);
  }

  /** Sends a ping. A suspect also gets the accusation, so that it can refute in its response. */
  #ping(slot: Slot, sequence: number): void {
    const { roster } = this.#ctx;
    const target = roster.nameOf(slot);
    const ping: PingMessage = { type: "ping", sequence, target, source: this.#ownSource() };
    sendPacket(this.#ctx, roster.addressOf(slot), [...this.#accusation(slot), ping]);
  }

  /** The message that tells a member that it is suspect or dead here. */
  #accusation(slot: Slot): readonly PacketMessage[] {
    const { roster, localName } = this.#ctx;
    if (roster.isAlive(slot)) return [];
    const state = roster.stateOf(slot);
    if (state === "left") return [];
    const about = { name: roster.nameOf(slot), incarnation: roster.incarnationOf(slot) };
    return [{ type: state === "suspect" ? "suspect" : "dead", ...about, from: localName }];
  }

  #ownSource(): PingSource {
    const { roster } = this.#ctx;
    const { name, ip, port } = roster.announcementOf(roster.self);
    return { name, ip, port };
  }

  /** Returns the next sequence number, skipping 0, which is reserved for `NO_GOSSIP`. */
  #nextSequence(): number {
    this.#sequence = (this.#sequence % (2 ** 32 - 1)) + 1;
    return this.#sequence;
  }
}

function understands(versions: Uint8Array, version: number): boolean {
  return (versions[NEWEST_UNDERSTOOD] ?? 0) >= version;
}

/** The address for the response: the one in the ping, or else the packet's source. */
function sourceAddress(source: PingSource | undefined, from: Address): Address {
  return source === undefined ? from : toAddress(source);
}
