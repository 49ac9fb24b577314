import { readValue, type Value } from "../../codec/msgpack/read-value.ts";
import { encodeSerf, type Intent, serfTypes, type UserEvent } from "./messages.ts";
import { CodecError } from "../../errors.ts";
import { MessageBody, numberOf, textOf } from "./body.ts";
import { eventBytesMax, lamportTimeMax } from "./limits.ts";

/** Serf's data in a state exchange, in addition to the members. */
export interface UserState {
  /** Lamport times of members, events and queries. */
  readonly time: number;
  readonly eventTime: number;
  readonly queryTime: number;
  /** All members with the time of their latest intent; `leave` for those that left. */
  readonly intents: readonly Intent[];
  /** Recent events. */
  readonly events: readonly UserEvent[];
}

/** Encodes the state in Serf's format. Omits empty event slots, which Serf accepts. */
export function encodeUserState(state: UserState): Uint8Array {
  const slots = new Map<number, UserEvent[]>();
  for (const event of state.events) {
    slots.getOrInsert(event.time, []).push(event);
  }
  return encodeSerf(serfTypes.state, {
    EventLTime: state.eventTime,
    Events: [...slots].map(([time, events]) => ({
      Events: events.map(({ name, payload }) => ({ Name: name, Payload: payload })),
      LTime: time,
    })),
    LTime: state.time,
    LeftMembers: state.intents.filter(({ type }) => type === "leave").map(({ name }) => name),
    QueryLTime: state.queryTime,
    StatusLTimes: Object.fromEntries(state.intents.map(({ name, time }) => [name, time])),
  });
}

/** Decodes a peer's state. @throws CodecError */
export function decodeUserState(bytes: Uint8Array): UserState {
  if (bytes[0] !== serfTypes.state) {
    throw new CodecError("unsupported", "the state exchange has no data of Serf");
  }
  const body = new MessageBody(readValue(bytes, 1).value);
  const left = new Set(body.list("LeftMembers").map(textOf));
  return {
    time: body.time("LTime"),
    eventTime: body.time("EventLTime"),
    queryTime: body.time("QueryLTime"),
    intents: body.entries("StatusLTimes").map(([name, time]) => ({
      type: left.has(name) ? "leave" : "join",
      name,
      time: timeOf(time),
      prune: false,
    })),
    events: body.list("Events").flatMap(readSlot),
  };
}

function readSlot(slot: Value): readonly UserEvent[] {
  const body = new MessageBody(slot);
  const time = body.time("LTime");
  return body.list("Events").map((value) => {
    const event = new MessageBody(value);
    return {
      type: "event",
      time,
      name: event.text("Name", eventBytesMax),
      payload: event.bytes("Payload", eventBytesMax),
      coalesce: false,
    };
  });
}

function timeOf(value: Value): number {
  const time = numberOf(value);
  if (Number.isInteger(time) && time >= 0 && time <= lamportTimeMax) return time;
  throw new CodecError("malformed", "a Lamport time is invalid");
}
