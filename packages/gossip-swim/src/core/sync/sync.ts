import { type Address, isSameAddress, type Seed } from "../../address.ts";
import type {
  ExtensionMessage,
  PushPullMessage,
  StreamMessage,
} from "../../codec/wire-messages.ts";
import type { Context } from "../context.ts";
import type { StreamId } from "../effects.ts";
import type { Membership } from "../members/membership.ts";
import type { Streams } from "./streams.ts";
import { noBytes } from "../../codec/bytes.ts";
import { sendToDistributor } from "../dissemination/batches.ts";
import { RoundTimer } from "../round.ts";
import { encodeText } from "../../codec/text.ts";
import { isSameBytes } from "../../internal/bytes.ts";
import { smallClusterMembersMax } from "../../limits.ts";
import { answerDigest, decodeState, digestMessage, Extension, mergeDifference } from "./digest.ts";
import { MetaFetches } from "./meta-fetches.ts";
import { mergeState, stateMessage } from "./push-pull.ts";
import { addressesOf, Reconnection } from "./reconnection.ts";

/**
 * Fraction of state exchanges that still run while updates about joins or slow members are
 * spreading. Views differ during that time, but gossip reconciles them.
 */
const SYNC_FRACTION_DURING_GOSSIP = 1 / 4;

/** State exchanges: when joining, periodically with a random member, and with unreachable ones. */
export class Sync {
  readonly metaFetches: MetaFetches;
  readonly #ctx: Context;
  readonly #streams: Streams;
  readonly #membership: Membership;
  readonly #reconnection: Reconnection;
  readonly #syncRound: RoundTimer;
  readonly #reconnectRound: RoundTimer;

  constructor(ctx: Context, streams: Streams, membership: Membership) {
    this.#ctx = ctx;
    this.#streams = streams;
    this.#membership = membership;
    this.#reconnection = new Reconnection(ctx);
    this.metaFetches = new MetaFetches(ctx, streams, membership);
    this.#syncRound = new RoundTimer(ctx, "sync");
    this.#reconnectRound = new RoundTimer(ctx, "reconnect");
  }

  start(): void {
    const { config } = this.#ctx;
    this.#syncRound.set(this.#ctx.jitter(config.syncIntervalMs));
    this.#reconnectRound.set(this.#ctx.jitter(config.reconnectIntervalMs));
  }

  /**
   * Exchanges the whole state with all addresses of a seed except the local one. Returns the
   * streams.
   */
  join(seed: Seed): StreamId[] {
    const { roster } = this.#ctx;
    const own = roster.addressOf(roster.self);
    if (isSameAddress(seed, own)) return [];
    this.#reconnection.remember(seed);
    const others = addressesOf(seed).filter((address) => !isSameAddress(address, own));
    return others.flatMap((address) => this.#request(address, true) ?? []);
  }

  /**
   * Compares digests with a random member, or exchanges the whole state: the latter less often in
   * larger clusters.
   */
  syncRound(generation: number): void {
    if (!this.#syncRound.isDue(generation)) return;
    const { config, hooks, roster, order, random, isViewShared } = this.#ctx;
    this.#syncRound.set(this.#withJitter(this.#ctx.intervalFactor * config.syncIntervalMs));
    this.metaFetches.retry();
    this.#ctx.isViewShared = false;
    // Skip exchanges that are unlikely to help: a stream with a TLS handshake costs as much as a
    // hundred packets.
    if (isViewShared || (this.#isGossipPending() && random.next() > SYNC_FRACTION_DURING_GOSSIP)) {
      return;
    }
    const [peer] = order.sample(1, (slot) => roster.isAlive(slot));
    if (peer === undefined || !this.#ctx.shouldContact(peer)) return;
    const supportsExtensions = roster.announcementOf(peer).extensions > 0;
    // Only whole states carry the application's data.
    const mayCompare = config.syncDigests && supportsExtensions && hooks.userState === undefined;
    if (mayCompare) this.#compare(roster.addressOf(peer));
    else if (random.next() < 1 / wholeStateRarity(roster.size)) {
      this.#request(roster.addressOf(peer), false);
    }
  }

  reconnectRound(generation: number): void {
    if (!this.#reconnectRound.isDue(generation)) return;
    const { config, intervalScale } = this.#ctx;
    this.#reconnectRound.set(this.#withJitter(intervalScale * config.reconnectIntervalMs));
    this.#membership.reap();
    const seed = this.#reconnection.choose();
    if (seed?.ips !== undefined) this.#ctx.emit({ type: "resolve", seed });
    else if (seed !== undefined) this.#request(seed, false);
  }

  /** Merges a peer's state. Returns this node's state from before the merge. */
  answer(message: PushPullMessage): PushPullMessage {
    const own = stateMessage(this.#ctx, { isJoin: message.isJoin });
    mergeState(this.#ctx, this.#membership, message);
    const [sender] = message.entries;
    if (message.isJoin && sender !== undefined) {
      sendToDistributor(this.#ctx, sender.announcement.name);
    }
    return own;
  }

  /**
   * Answers one of this package's own messages. Returns undefined if it is malformed or refused.
   */
  answerExtension({ kind, body }: ExtensionMessage): ExtensionMessage | undefined {
    switch (kind) {
      case Extension.digest:
        return answerDigest(this.#ctx, body);
      case Extension.push: {
        const state = decodeState(this.#ctx, body);
        if (state === undefined) return undefined;
        mergeState(this.#ctx, this.#membership, state);
        return { type: "extension", kind, body: noBytes };
      }
      case Extension.meta:
        return isSameBytes(body, encodeText(this.#ctx.localName))
          ? { type: "extension", kind, body: this.#membership.memberAt(this.#ctx.roster.self).meta }
          : undefined;
      default: {
        const answer = this.#ctx.hooks.onExtension?.(kind, body);
        return answer && { type: "extension", kind, body: answer };
      }
    }
  }

  /** Exchanges the whole state with an address. */
  #request(to: Address, isJoin: boolean): StreamId | undefined {
    const request = stateMessage(this.#ctx, { isJoin });
    const knownBefore = this.#ctx.roster.size;
    const onAnswer = (answer: StreamMessage | undefined): boolean =>
      answer?.type === "push-pull" && mergeState(this.#ctx, this.#membership, answer, knownBefore);
    return this.#streams.open(to, request, { onAnswer });
  }

  #compare(to: Address): void {
    const onAnswer = (answer: StreamMessage | undefined): boolean => {
      if (answer?.type !== "extension" || answer.kind !== Extension.difference) return false;
      const news = mergeDifference(this.#ctx, this.#membership, answer.body);
      if (news === false) return false;
      if (news !== undefined) this.#streams.open(to, news, { onAnswer: () => true });
      return true;
    };
    this.#streams.open(to, digestMessage(this.#ctx), { onAnswer });
  }

  #isGossipPending(): boolean {
    const { rumours, batched } = this.#ctx;
    return rumours.lowPrioritySize + batched.received.lowPrioritySize > 0;
  }

  #withJitter(meanMs: number): number {
    return meanMs * 0.9 + this.#ctx.jitter(meanMs * 0.2);
  }
}

/** How much less often whole states are exchanged in a cluster of this size. */
function wholeStateRarity(members: number): number {
  return members <= smallClusterMembersMax ? 1 : Math.ceil(Math.log2(members) - 5) + 1;
}
