import type { Address } from "../address.ts";
import type { CallOptions, SwimDriver } from "../driver/driver.ts";
import type { CoreEvent } from "../events.ts";
import type { CallbackGuard } from "../callback-guard.ts";
import { startSwimMember, type SwimMember } from "../node/member.ts";
import type { SerfEvent, TaggedMember } from "./core/member.ts";
import type { SerfQueryResponse } from "./core/open-queries.ts";
import type { SerfMemberOptions, SerfQueryOptions } from "./options.ts";
import { noBytes } from "../codec/bytes.ts";
import { encodeText } from "../codec/text.ts";
import { createGuard } from "../driver/create-guard.ts";
import { Listeners } from "../driver/listeners.ts";
import { orAborted } from "../driver/or-aborted.ts";
import { isCodecError, SwimError } from "../errors.ts";
import { bindHooks } from "../guard-hooks.ts";
import { copyBytesArgument, requireType } from "../argument-checks.ts";
import { resolveConfig } from "../options.ts";
import { memberRetentionMs, responseBytesMax } from "./core/limits.ts";
import { Serf } from "./core/serf.ts";
import { encodeTags, type Tags } from "./core/tags.ts";

/** A running member of a Serf cluster. */
export interface SerfMember {
  /**
   * The underlying SWIM member, for probes, suspicion details and counters. Do not use it for
   * messages or to leave; use the methods of this interface.
   */
  readonly driver: SwimDriver;
  /** The address it listens on, with the actual port. */
  readonly address: Address;
  /**
   * Returns snapshots of all known members, the local one first. Includes failed and left ones for
   * a day.
   */
  members(): TaggedMember[];
  member(name: string): TaggedMember | undefined;
  /** Subscribes to all events, in order. Returns an unsubscribe function. */
  subscribe(listener: (event: SerfEvent) => void): () => void;
  /**
   * Joins a cluster through some of its members. Returns how many answered.
   * @throws SwimError like `join` of the driver
   */
  join(seeds: readonly (Address | string)[], options?: CallOptions): Promise<number>;
  /**
   * Replaces all tags.
   * @throws SwimError `invalid-argument` for more than 512 bytes, `not-running`
   */
  setTags(tags: Tags): void;
  /**
   * Sends an event to all members, including this one; best effort.
   * @throws SwimError `invalid-argument` if name and payload exceed about 980 bytes, `not-running`
   */
  sendEvent(name: string, payload?: Uint8Array, options?: { readonly coalesce?: boolean }): void;
  /**
   * Sends a query to all members, including this one. Yields acks and responses as they arrive,
   * until the timeout: nobody knows how many members will answer.
   * @throws SwimError `invalid-argument` if name, payload and filters exceed about 850 bytes,
   *   `not-running`
   */
  query(
    name: string,
    payload?: Uint8Array,
    options?: SerfQueryOptions,
  ): AsyncIterableIterator<SerfQueryResponse, undefined>;
  /**
   * Leaves gracefully, so that others see this member as left, not failed. Broadcasts Serf's leave
   * message, then SWIM's; each may take `leaveTimeoutMs`. Further calls wait for the same result.
   * Call `close` afterwards.
   * @throws SwimError `aborted` (the broadcast continues), `not-running`
   */
  leave(options?: CallOptions): Promise<void>;
  /** Number of messages that were dropped because they were damaged or not Serf's. */
  malformed(): number;
  /** Stops immediately and frees the port. Idempotent. */
  close(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

/** Minimum, maximum and current protocol version of Serf's agent. */
const SERF_VERSIONS = [2, 5, 5] as const;
/** Broadcast key for leave messages. */
const LEAVE_KEY = "leave";

/**
 * Opens sockets and starts a member, which is a cluster of one until it joins others. It is
 * compatible with HashiCorp Serf.
 * @throws like `startSwimMember`, and SwimError `invalid-argument` if the tags are too large
 */
export async function startSerfMember(options: SerfMemberOptions): Promise<SerfMember> {
  const meta = encodeTags(options.tags ?? {});
  let node: SerfNode | undefined = undefined;
  const swim = await startSwimMember({
    ...options,
    meta,
    applicationVersions: SERF_VERSIONS,
    config: { deadRetentionMs: memberRetentionMs, ...options.config },
    hooks: {
      ...bindHooks(options.hooks),
      userState: () => node?.serf.userState() ?? noBytes,
      mergeUserState: (state) => node?.mergeLater(state),
      ackPayload: () => node?.serf.ackPayload() ?? noBytes,
      onRoundTrip: (...measured) => node?.handleRoundTrip(...measured),
    },
    onCoreEvent: (event) => {
      node?.handleCoreEvent(event);
      return options.onCoreEvent?.(event);
    },
  });
  node = new SerfNode(options, swim);
  return node;
}

/** Implements {@link SerfMember} with a {@link SwimMember}. */
class SerfNode implements SerfMember {
  readonly serf: Serf;
  readonly #options: SerfMemberOptions;
  readonly #swim: SwimMember;
  readonly #guard: CallbackGuard;
  readonly #listeners: Listeners<SerfEvent>;
  /**
   * Called when the leave message was broadcast often enough, or when waiting for it ends early.
   */
  #onLeaveSpread = (): void => undefined;
  /** Functions that end the open queries. */
  readonly #openQueries = new Set<() => void>();
  #isActive = true;
  #leaving: Promise<void> | undefined;
  #malformed = 0;

  constructor(options: SerfMemberOptions, swim: SwimMember) {
    const { driver } = swim;
    this.#options = options;
    this.#swim = swim;
    this.#guard = createGuard(options.onListenerError);
    this.#listeners = new Listeners(this.#guard);
    this.serf = new Serf({
      name: driver.name,
      members: () => driver.members(),
      member: (name) => driver.member(name),
      broadcast: (message, call) => {
        driver.broadcast(message, call);
      },
      sendTo: (name, message) => {
        driver.sendTo(name, message);
      },
      notify: (event) => {
        this.#listeners.emit(event);
      },
      random: options.random ?? { next: () => Math.random() },
      keys: options.keyRing,
      answer: (query) =>
        this.#guard.bytes("answerQuery", responseBytesMax, () =>
          textAsBytes(options.answerQuery?.(query)),
        ),
    });
    driver.subscribe((event) => {
      this.serf.handleMemberEvent(event, performance.now());
    });
    driver.subscribeMessages((message) => {
      this.#handle(() => this.serf.handleMessage(message, performance.now()));
    });
  }

  get driver(): SwimDriver {
    return this.#swim.driver;
  }

  get address(): Address {
    return this.#swim.address;
  }

  members(): TaggedMember[] {
    return this.serf.members();
  }

  member(name: string): TaggedMember | undefined {
    return this.serf.member(name);
  }

  subscribe(listener: (event: SerfEvent) => void): () => void {
    return this.#listeners.add(listener);
  }

  async join(seeds: readonly (Address | string)[], options?: CallOptions): Promise<number> {
    const reached = await this.driver.join(seeds, options);
    this.serf.broadcastJoinIntent();
    return reached;
  }

  setTags(tags: Tags): void {
    this.driver.update({ meta: encodeTags(tags) });
  }

  sendEvent(
    name: string,
    payload: Uint8Array = noBytes,
    { coalesce = true }: { readonly coalesce?: boolean } = {},
  ): void {
    this.#assertActive();
    this.serf.sendEvent({ ...ownMessage(name, payload), coalesce });
  }

  query(
    name: string,
    payload: Uint8Array = noBytes,
    options: SerfQueryOptions = {},
  ): AsyncIterableIterator<SerfQueryResponse, undefined> {
    this.#assertActive();
    const { signal, acks = true, relays = 0, names, tags } = options;
    const { timeoutMs = this.#queryTimeoutMs } = options;
    const asked = { ...ownMessage(name, payload), timeoutMs, wantsAck: acks, relays, names, tags };
    let stop = (): void => undefined;
    const start = (answers: ReadableStreamDefaultController<SerfQueryResponse>): void => {
      const query = this.serf.startQuery(asked, (answer) => {
        answers.enqueue(answer);
      });
      this.#handle(() => {
        this.serf.answer(query);
      });
      const end = (): void => {
        stop();
        answers.close();
      };
      const timer = setTimeout(end, timeoutMs);
      stop = () => {
        clearTimeout(timer);
        signal?.removeEventListener("abort", end);
        this.#openQueries.delete(end);
        this.serf.stopQuery(query);
      };
      this.#openQueries.add(end);
      signal?.addEventListener("abort", end);
      if (signal?.aborted === true) end();
    };
    return new ReadableStream({ start, cancel: () => stop() }).values();
  }

  async leave(options: CallOptions = {}): Promise<void> {
    this.#leaving ??= this.#leaveGracefully();
    await orAborted(this.#leaving, options.signal);
  }

  malformed(): number {
    return this.#malformed;
  }

  async close(): Promise<void> {
    this.#deactivate();
    this.#onLeaveSpread();
    await this.#swim.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  handleCoreEvent(event: CoreEvent): void {
    if (event.type === "message-spread" && event.key === LEAVE_KEY) this.#onLeaveSpread();
  }

  /** Merges after the members of the same exchange, because Serf's state refers to them. */
  mergeLater(state: Uint8Array): void {
    queueMicrotask(() => {
      this.#handle(() => this.serf.mergeUserState(state, performance.now()));
    });
  }

  handleRoundTrip(...measured: Parameters<Serf["handleRoundTrip"]>): void {
    this.#handle(() => {
      this.serf.handleRoundTrip(...measured);
    });
  }

  async #leaveGracefully(): Promise<void> {
    const [, ...others] = this.members();
    const intent = this.serf.leave();
    if (others.some(({ status }) => status === "alive")) {
      const spread = new Promise<void>((resolve) => (this.#onLeaveSpread = resolve));
      this.driver.broadcast(intent, { key: LEAVE_KEY });
      const { leaveTimeoutMs } = resolveConfig(this.#options);
      const timer = setTimeout(this.#onLeaveSpread, leaveTimeoutMs);
      await spread.finally(() => clearTimeout(timer));
      // The member was closed meanwhile.
      if (!this.#isActive) return;
    }
    this.#deactivate();
    await this.driver.leave();
  }

  #assertActive(): void {
    if (!this.#isActive) throw new SwimError("not-running", "the member has left or was closed");
  }

  #deactivate(): void {
    this.#isActive = false;
    for (const end of this.#openQueries) end();
  }

  /** The default query timeout, as in Serf. Gossip reaches all members in a fraction of it. */
  get #queryTimeoutMs(): number {
    const { gossipIntervalMs } = resolveConfig(this.#options);
    return gossipIntervalMs * 16 * Math.ceil(Math.log10(this.members().length + 1));
  }

  /** Handles messages of other members. After `leave`, none is answered. */
  #handle(handle: () => void): void {
    if (!this.#isActive) return;
    try {
      handle();
    } catch (error) {
      if (isCodecError(error)) this.#malformed += 1;
      else this.#guard.report(error, "answering a message");
    }
  }
}

/** @throws SwimError `invalid-argument` */
function ownMessage(name: string, payload: Uint8Array): { name: string; payload: Uint8Array } {
  requireType(name, "a name", "string");
  return { name, payload: copyBytesArgument(textAsBytes(payload), "a payload", Infinity) };
}

/**
 * Converts a string payload to bytes. Serf's format has one type for both, so plain JavaScript may
 * pass a string.
 */
function textAsBytes(payload: unknown): unknown {
  return typeof payload === "string" ? encodeText(payload) : payload;
}
