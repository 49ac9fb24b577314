import { type Writable, writeValue } from "../../codec/msgpack/write-value.ts";
import { Packer } from "../../codec/msgpack/packer.ts";
import { readValue } from "../../codec/msgpack/read-value.ts";
import { CodecError } from "../../errors.ts";
import { nameBytesMax } from "../../limits.ts";
import { MessageBody, bytesOf } from "./body.ts";
import { eventBytesMax } from "./limits.ts";

/** First byte of Serf's messages. */
export const serfTypes = {
  leave: 0,
  join: 1,
  state: 2,
  event: 3,
  query: 4,
  response: 5,
  conflict: 6,
  keyRequest: 7,
  keyResponse: 8,
  relay: 9,
} as const;

/**
 * A leave intent: the member is about to leave, or an operator removed it. A join intent: it
 * joined, or cancels its leave.
 */
export interface Intent {
  readonly type: "leave" | "join";
  /** Lamport time, as in all messages here. */
  readonly time: number;
  readonly name: string;
  /** Whether to forget the member immediately. */
  readonly prune: boolean;
}

/** An application event. */
export interface UserEvent {
  readonly type: "event";
  readonly time: number;
  readonly name: string;
  readonly payload: Uint8Array;
  /**
   * Whether events with the same name that arrive close together may be coalesced into the last
   * one.
   */
  readonly coalesce: boolean;
}

/** The address for responses. */
export interface Destination {
  /** Empty if an old version of Serf does not send it. */
  readonly name: string;
  readonly ip: Uint8Array;
  readonly port: number;
}

/** A query to all members, or to those that match the filters. */
export interface Query {
  readonly type: "query";
  readonly time: number;
  readonly id: number;
  readonly name: string;
  readonly payload: Uint8Array;
  readonly filters: readonly Uint8Array[];
  readonly wantsAck: boolean;
  /** If true, receivers do not rebroadcast the query. */
  readonly isDirect: boolean;
  /** Number of other members that also relay each answer. */
  readonly relays: number;
  readonly from: Destination;
}

/** A message to forward to another member. */
export interface Relay {
  readonly type: "relay";
  readonly to: Destination;
  readonly message: Uint8Array;
}

/** A response to a query, or an ack. */
export interface QueryResponseMessage {
  readonly from: string;
  readonly isAck: boolean;
  readonly payload: Uint8Array;
}

/** A query response or ack as sent to the query's originator. */
export interface Response extends QueryResponseMessage {
  readonly type: "response";
  /** Id and time of the query. */
  readonly id: number;
  readonly time: number;
}

export type SerfMessage = Intent | UserEvent | Query | Response | Relay;

/** Name prefix of Serf's internal queries. They never reach the application. */
export const INTERNAL = "_serf_";

const u32Max = 0xffff_ffff;
const flags = { ack: 1, isDirect: 2 } as const;
const packer = new Packer(4096);

/** Encodes a message: its type byte, and usually a struct. Do not modify the bytes. */
export function encodeSerf(type: number, value: Writable, tail?: Uint8Array): Uint8Array {
  packer.begin();
  packer.byte(type);
  writeValue(packer, value);
  if (tail !== undefined) packer.raw(tail);
  return packer.take();
}

/** Encodes a query. `timeoutMs`: how long receivers may take to answer. */
export function encodeQuery(query: Query, timeoutMs: number): Uint8Array {
  const { from, isDirect, wantsAck } = query;
  return encodeSerf(serfTypes.query, {
    Addr: from.ip,
    Filters: query.filters,
    Flags: (wantsAck ? flags.ack : 0) | (isDirect ? flags.isDirect : 0),
    ID: query.id,
    LTime: query.time,
    Name: query.name,
    Payload: query.payload,
    Port: from.port,
    RelayFactor: query.relays,
    SourceNode: from.name,
    Timeout: Math.ceil(timeoutMs * 1e6),
  });
}

/** Encodes an ack or response to a query. */
export function encodeResponse(
  { id, time }: Query,
  { from, isAck, payload }: QueryResponseMessage,
): Uint8Array {
  const Flags = isAck ? flags.ack : 0;
  const fields = { Flags, From: from, ID: id, LTime: time, Payload: payload };
  return encodeSerf(serfTypes.response, fields);
}

/** Wraps a message for a member that forwards it. */
export function encodeRelay({ name, ip, port }: Destination, message: Uint8Array): Uint8Array {
  const DestAddr = { IP: ip, Port: port, Zone: "" };
  return encodeSerf(serfTypes.relay, { DestAddr, DestName: name }, message);
}

/**
 * Decodes a message. Returns undefined for types newer than Serf 0.10, and for types that occur
 * only inside others.
 * @throws CodecError
 */
export function decodeSerf(bytes: Uint8Array): SerfMessage | undefined {
  const type = bytes[0];
  if (type === undefined) throw new CodecError("truncated", "the message is empty");
  const { value, end } = readValue(bytes, 1);
  const body = new MessageBody(value);
  switch (type) {
    case serfTypes.leave:
    case serfTypes.join:
      return readIntent(type === serfTypes.leave ? "leave" : "join", body);
    case serfTypes.event:
      return readUserEvent(body);
    case serfTypes.query:
      return readQuery(body);
    case serfTypes.response:
      return readResponse(body);
    case serfTypes.relay:
      return { type: "relay", to: readDestination(body), message: bytes.subarray(end) };
    default:
      return undefined;
  }
}

function readIntent(type: Intent["type"], body: MessageBody): Intent {
  const name = body.text("Node", nameBytesMax);
  return { type, time: body.time("LTime"), name, prune: body.isTrue("Prune") };
}

function readUserEvent(body: MessageBody): UserEvent {
  return {
    type: "event",
    time: body.time("LTime"),
    name: body.text("Name", eventBytesMax),
    payload: body.bytes("Payload", eventBytesMax),
    coalesce: body.isTrue("CC"),
  };
}

function readQuery(body: MessageBody): Query {
  const asked = body.uint("Flags", u32Max);
  return {
    type: "query",
    time: body.time("LTime"),
    id: body.uint("ID", u32Max),
    name: body.text("Name", eventBytesMax),
    payload: body.bytes("Payload", eventBytesMax),
    filters: body.list("Filters").map(bytesOf),
    wantsAck: (asked & flags.ack) !== 0,
    isDirect: (asked & flags.isDirect) !== 0,
    relays: body.uint("RelayFactor", 0xff),
    from: {
      name: body.text("SourceNode", nameBytesMax),
      ip: body.bytes("Addr", 16),
      port: body.uint("Port", 0xffff),
    },
  };
}

function readResponse(body: MessageBody): Response {
  return {
    type: "response",
    time: body.time("LTime"),
    id: body.uint("ID", u32Max),
    from: body.text("From", nameBytesMax),
    isAck: (body.uint("Flags", u32Max) & flags.ack) !== 0,
    payload: body.bytes("Payload", eventBytesMax),
  };
}

function readDestination(body: MessageBody): Destination {
  const address = body.body("DestAddr");
  return {
    name: body.text("DestName", nameBytesMax),
    ip: address.bytes("IP", 16),
    port: address.uint("Port", 0xffff),
  };
}
