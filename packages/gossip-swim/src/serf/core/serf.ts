import type { MemberEvent } from "../../events.ts";
import type { Member } from "../../member.ts";
import type { BroadcastOptions } from "../../swim.ts";
import type { SerfEvent, TaggedMember } from "./member.ts";
import type { Destination, Intent, Query, UserEvent } from "./messages.ts";
import { QueryResponder, type QueryDependencies } from "./queries.ts";
import { checkQuery, OpenQueries, type OwnQuery, type SerfQueryResponse } from "./open-queries.ts";
import { noBytes } from "../../codec/bytes.ts";
import { SwimError } from "../../errors.ts";
import { isSameBytes } from "../../internal/bytes.ts";
import { ipBytes } from "../../ip.ts";
import { userMessageBytesMax } from "../../limits.ts";
import { decodeCoordinate, encodeCoordinate } from "./coordinate.ts";
import { encodeFilters } from "./filters.ts";
import { LamportClock } from "./lamport-clock.ts";
import { decodeSerf, encodeQuery, encodeSerf, serfTypes } from "./messages.ts";
import { RecentMessages } from "./recent-messages.ts";
import { Statuses } from "./statuses.ts";
import { decodeTags } from "./tags.ts";
import { decodeUserState, encodeUserState } from "./user-state.ts";
import { Vivaldi } from "./vivaldi.ts";

/** The interface that Serf needs from the underlying SWIM member. */
export interface SerfDependencies extends Omit<
  QueryDependencies,
  "members" | "member" | "onKeysChange" | "onOwnAnswer"
> {
  /** All members that SWIM knows, the local one first. */
  readonly members: () => readonly Member[];
  readonly member: (name: string) => Member | undefined;
  readonly broadcast: (message: Uint8Array, options?: BroadcastOptions) => void;
  readonly notify: (event: SerfEvent) => void;
}

/**
 * HashiCorp Serf's layer above SWIM: graceful leaves and failures, application events, and queries.
 * It has no I/O and no timers. Messages may arrive in any order, repeatedly, or never.
 */
export class Serf {
  readonly #deps: SerfDependencies;
  readonly #clock = new LamportClock();
  readonly #statuses = new Statuses();
  readonly #events = new RecentMessages<UserEvent>(
    (a, b) => a.name === b.name && isSameBytes(a.payload, b.payload),
  );
  /** Ids of queries, which distinguish those with the same time. */
  readonly #queries = new RecentMessages<number>((a, b) => a === b);
  readonly #responder: QueryResponder;
  readonly #openQueries = new OpenQueries();
  readonly #vivaldi: Vivaldi;
  #isLeaving = false;
  #hasMerged = false;

  constructor(deps: SerfDependencies) {
    this.#deps = deps;
    this.#vivaldi = new Vivaldi(deps.random);
    this.#responder = new QueryResponder({
      ...deps,
      members: () => this.members(),
      member: (name) => this.member(name),
      onKeysChange: () => deps.notify({ type: "keys" }),
      onOwnAnswer: (response) => {
        this.#openQueries.handleResponse(response);
      },
    });
    this.#statuses.join(deps.name, 0);
  }

  /** Returns all members, the local one first, except those that an operator removed. */
  members(): TaggedMember[] {
    return this.#deps.members().flatMap((member) => this.#tagged(member) ?? []);
  }

  member(name: string): TaggedMember | undefined {
    const member = this.#deps.member(name);
    return member && this.#tagged(member);
  }

  /** Handles a SWIM event about another member. */
  handleMemberEvent(event: MemberEvent, nowMs: number): void {
    const { name } = event.member;
    if (event.type === "join") this.#statuses.join(name, nowMs);
    const isEnd = event.type === "failed" || event.type === "leave";
    if (isEnd) this.#vivaldi.forget(name);
    const before = this.#tagged(event.member);
    const status = isEnd ? this.#statuses.markGone(name) : this.#statuses.get(name);
    if (before === undefined || status === undefined) return;
    const member = { ...before, status };
    if (!isEnd) this.#deps.notify({ ...event, member });
    else if (status === "left") this.#deps.notify({ type: "leave", member });
    // Serf treats a leave without a leave intent as a failure.
    else this.#deps.notify({ type: "failed", member, by: "by" in event ? event.by : name });
  }

  /**
   * Handles a message from a member or from gossip.
   * @throws CodecError, and any error of the application's handler
   */
  handleMessage(bytes: Uint8Array, nowMs: number): void {
    const message = decodeSerf(bytes);
    switch (message?.type) {
      case "join":
      case "leave":
        this.#clock.witness(message.time);
        if (this.#handleIntent(message, nowMs)) this.#forward(bytes);
        return;
      case "event":
        if (this.#handleEvent(message)) this.#forward(bytes);
        return;
      case "query":
        if (!this.#queries.add(message.time, message.id)) return;
        if (!message.isDirect) this.#forward(bytes);
        this.#responder.answer(message);
        return;
      case "response":
        // Only from members, which limits the number of responses.
        if (this.member(message.from) !== undefined) this.#openQueries.handleResponse(message);
        return;
      case "relay":
        this.#responder.relay(message);
        return;
      case undefined:
    }
  }

  /** Returns Serf's part of an ack: this node's coordinate. */
  ackPayload(): Uint8Array {
    return encodeCoordinate(this.#vivaldi.own);
  }

  /**
   * Handles Serf's part of an ack from another member; empty if it has no coordinates.
   * @throws CodecError
   */
  handleRoundTrip(name: string, roundTripMs: number, payload: Uint8Array): void {
    if (payload.length > 0) {
      this.#vivaldi.measure(name, roundTripMs / 1000, decodeCoordinate(payload));
    }
  }

  /** Returns Serf's part of a state exchange. */
  userState(): Uint8Array {
    const { member } = this.#deps;
    this.#statuses.retainMembers((name) => member(name) !== undefined);
    return encodeUserState({
      time: this.#clock.time,
      eventTime: this.#events.clock.time,
      queryTime: this.#queries.clock.time,
      intents: this.#statuses.all.map(([name, { status, time }]) => {
        const hasSaidSo = status === "left" || status === "leaving";
        return { type: hasSaidSo ? "leave" : "join", name, time, prune: false };
      }),
      events: this.#events.entries.flatMap(([, events]) => events),
    });
  }

  /** Merges Serf's part of a peer's state. Call it after merging the members. @throws CodecError */
  mergeUserState(bytes: Uint8Array, nowMs: number): void {
    const state = decodeUserState(bytes);
    this.#clock.witness(state.time - 1);
    this.#events.clock.witness(state.eventTime - 1);
    this.#queries.clock.witness(state.queryTime - 1);
    for (const intent of state.intents) this.#handleIntent(intent, nowMs, { isState: true });
    // Events from before this node joined are not reported.
    if (!this.#hasMerged) this.#events.ignoreBefore(state.eventTime);
    this.#hasMerged = true;
    for (const event of state.events) this.#handleEvent(event);
  }

  /**
   * Broadcasts a join intent, which overrides earlier leave intents of this node. Does nothing
   * while it is leaving.
   */
  broadcastJoinIntent(): void {
    if (!this.#isLeaving) this.#deps.broadcast(this.#createIntent("join"));
  }

  /** Starts to leave. Returns the message to broadcast before SWIM leaves. */
  leave(): Uint8Array {
    this.#isLeaving = true;
    return this.#createIntent("leave");
  }

  /**
   * Sends an event to all members, including this one.
   * @throws SwimError `invalid-argument` if it is too large for gossip
   */
  sendEvent({ name, payload, coalesce }: Omit<UserEvent, "type" | "time">): void {
    const { time } = this.#events.clock;
    const fields = { CC: coalesce, LTime: time, Name: name, Payload: payload };
    const message = encodeSerf(serfTypes.event, fields);
    checkSize(message, "an event");
    this.#handleEvent({ type: "event", time, name, payload, coalesce });
    this.#deps.broadcast(message);
  }

  /**
   * Sends a query to all matching members, and reports their responses until `stopQuery`. Pass the
   * result to `answer`, so that this node answers too.
   * @throws SwimError `invalid-argument` if it is too large for gossip
   */
  startQuery(asked: OwnQuery, onAnswer: (answer: SerfQueryResponse) => void): Query {
    checkQuery(asked);
    const { name, payload, wantsAck, relays } = asked;
    const query: Query = {
      ...{ type: "query", name, payload, wantsAck, relays, isDirect: false },
      time: this.#queries.clock.time,
      id: Math.floor(this.#deps.random.next() * 2 ** 32),
      filters: encodeFilters(asked),
      from: this.#ownDestination(),
    };
    const message = encodeQuery(query, asked.timeoutMs);
    checkSize(message, "a query");
    this.#queries.add(query.time, query.id);
    this.#openQueries.open(query, onAnswer);
    this.#deps.broadcast(message);
    return query;
  }

  /** Answers this node's own query. @throws like `handleMessage` */
  answer(query: Query): void {
    this.#responder.answer(query);
  }

  stopQuery(query: Query): void {
    this.#openQueries.close(query);
  }

  #tagged(member: Member): TaggedMember | undefined {
    const status = this.#statuses.get(member.name);
    return status && { ...member, tags: decodeTags(member.meta), status };
  }

  #ownDestination(): Destination {
    const { name, member } = this.#deps;
    const { host = "", port = 0 } = member(name)?.address ?? {};
    return { name, ip: ipBytes(host) ?? noBytes, port };
  }

  #createIntent(type: Intent["type"]): Uint8Array {
    const { name } = this.#deps;
    const time = this.#clock.next();
    this.#statuses.handleIntent({ type, name, time, prune: false }, 0);
    const fields = { LTime: time, Node: name };
    return encodeSerf(serfTypes[type], type === "join" ? fields : { ...fields, Prune: false });
  }

  /** Returns whether to forward the intent. */
  #handleIntent(intent: Intent, nowMs: number, { isState = false } = {}): boolean {
    const { name, type } = intent;
    if (name === this.#deps.name && type === "leave") {
      // Refute a leave intent about this node. It dates from before a restart, or is an operator's
      // mistake.
      if (this.#statuses.isNewer(intent)) this.broadcastJoinIntent();
      return false;
    }
    const member = this.member(name);
    const outcome = isState
      ? this.#statuses.handleStateIntent(intent, nowMs)
      : this.#statuses.handleIntent(intent, nowMs);
    if (outcome === "left" && member !== undefined) {
      this.#deps.notify({ type: "leave", member: { ...member, status: "left" } });
    }
    return outcome !== "old";
  }

  /** Returns whether to forward the event. */
  #handleEvent(event: UserEvent): boolean {
    if (!this.#events.add(event.time, event)) return false;
    const { name, payload, coalesce } = event;
    this.#deps.notify({ type: "user", name, payload, coalesce });
    return true;
  }

  /**
   * Rebroadcasts a message unless it is too large: Serf can be configured for larger messages than
   * this package supports.
   */
  #forward(message: Uint8Array): void {
    if (message.length <= userMessageBytesMax) {
      this.#deps.broadcast(message, { isPassedOn: true });
    }
  }
}

/** @throws SwimError `invalid-argument` if a message is too large for gossip */
function checkSize({ length }: Uint8Array, what: string): void {
  if (length > userMessageBytesMax) {
    throw new SwimError("invalid-argument", `${what} must not exceed ${userMessageBytesMax} bytes`);
  }
}
