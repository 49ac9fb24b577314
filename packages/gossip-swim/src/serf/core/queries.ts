import type { Member } from "../../member.ts";
import type { RandomSource } from "../../options.ts";
import { answerKeyQuery, type KeyPort } from "./key-queries.ts";
import type { TaggedMember } from "./member.ts";
import type { QueryResponseMessage, Destination, Query, Relay, Response } from "./messages.ts";
import { noBytes } from "../../codec/bytes.ts";
import { decodeText } from "../../codec/text.ts";
import { ipBytes, isSameIp } from "../../ip.ts";
import { matchesFilters } from "./filters.ts";
import { responseBytesMax } from "./limits.ts";
import { encodeRelay, encodeResponse, encodeSerf, INTERNAL, serfTypes } from "./messages.ts";

/** A query from an application on any member. */
export interface SerfQuery {
  readonly name: string;
  readonly payload: Uint8Array;
  /** Name of the sender; empty if unknown. */
  readonly from: string;
}

/** Dependencies of the query responder. */
export interface QueryDependencies {
  /** Name of this node. */
  readonly name: string;
  /** Returns all members, the local one first. */
  readonly members: () => readonly TaggedMember[];
  readonly member: (name: string) => TaggedMember | undefined;
  /** Sends a message to another member. */
  readonly sendTo: (name: string, message: Uint8Array) => void;
  /** Called when this node answers its own query. */
  readonly onOwnAnswer: (response: Response) => void;
  readonly random: RandomSource;
  /** Undefined if this node does not encrypt. */
  readonly keys: KeyPort | undefined;
  readonly onKeysChange: () => void;
  /** Returns undefined for no response. */
  readonly answer: (query: SerfQuery) => Uint8Array | undefined;
}

/** Overhead of a response, with a name of maximum length. */
const RESPONSE_HEADER_BYTES = 192;

/** Serf's wire codes for member statuses. */
const statuses = { alive: 1, leaving: 2, left: 3, failed: 4 } as const;

/** Answers queries, and relays answers of other members, in case the direct response is lost. */
export class QueryResponder {
  readonly #deps: QueryDependencies;

  constructor(deps: QueryDependencies) {
    this.#deps = deps;
  }

  /** @throws CodecError if a filter is malformed, and any error of the application's handler */
  answer(query: Query): void {
    const { name: from, member } = this.#deps;
    const tags = member(from)?.tags ?? {};
    if (!matchesFilters(query.filters, { name: from, tags })) return;
    if (query.wantsAck) this.#respond(query, { from, isAck: true, payload: noBytes });
    const payload = this.#answerOf(query);
    if (payload !== undefined) this.#respond(query, { from, isAck: false, payload });
  }

  /** Forwards a message. Only to members, so that nobody can use this node to reach other hosts. */
  relay({ to, message }: Relay): void {
    const member = this.#find(to);
    if (member !== undefined && message.length > 0) this.#deps.sendTo(member.name, message);
  }

  #answerOf(query: Query): Uint8Array | undefined {
    const { name, payload, from } = query;
    if (!name.startsWith(INTERNAL)) return this.#deps.answer({ name, payload, from: from.name });
    if (name === `${INTERNAL}conflict`) return this.#answerConflict(payload);
    // Apart from key queries, the only other internal query is a ping, which needs just its ack.
    return answerKeyQuery(query, this.#deps, responseBytesMax - RESPONSE_HEADER_BYTES);
  }

  /**
   * Responds to a name-conflict query, in which one of two nodes with the same name asks which
   * address the others know.
   */
  #answerConflict(payload: Uint8Array): Uint8Array | undefined {
    const name = decodeText(payload, 0, payload.length);
    const member = name === this.#deps.name ? undefined : this.#deps.member(name);
    if (member === undefined) return undefined;
    const [ProtocolMin = 0, ProtocolMax = 0, ProtocolCur = 0, ...delegate] = member.versions;
    const [DelegateMin = 0, DelegateMax = 0, DelegateCur = 0] = delegate;
    return encodeSerf(serfTypes.conflict, {
      Name: name,
      Addr: ipBytes(member.address.host) ?? noBytes,
      Port: member.address.port,
      Tags: member.tags,
      Status: statuses[member.status],
      ...{ ProtocolMin, ProtocolMax, ProtocolCur, DelegateMin, DelegateMax, DelegateCur },
    });
  }

  #respond(query: Query, answer: QueryResponseMessage): void {
    const sender = this.#find(query.from);
    if (sender === undefined) return;
    if (sender.name === this.#deps.name) {
      this.#deps.onOwnAnswer({ type: "response", id: query.id, time: query.time, ...answer });
      return;
    }
    const response = encodeResponse(query, answer);
    this.#deps.sendTo(sender.name, response);
    const wrapped = encodeRelay(query.from, response);
    if (query.relays === 0 || wrapped.length > responseBytesMax) return;
    for (const relay of this.#someOthers(query.relays, sender.name)) {
      this.#deps.sendTo(relay.name, wrapped);
    }
  }

  #someOthers(count: number, sender: string): readonly Member[] {
    const [, ...others] = this.#deps.members();
    const candidates = others.filter(({ name, status }) => status === "alive" && name !== sender);
    const start = Math.floor(this.#deps.random.next() * candidates.length);
    return [...candidates.slice(start), ...candidates.slice(0, start)].slice(0, count);
  }

  #find({ name, ip, port }: Destination): Member | undefined {
    if (name !== "") return this.#deps.member(name);
    return this.#deps.members().find(({ address }) => {
      const host = ipBytes(address.host);
      return address.port === port && host !== undefined && isSameIp(host, ip);
    });
  }
}
