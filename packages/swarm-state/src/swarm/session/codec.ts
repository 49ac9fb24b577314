import { decodeUtf8, encodeUtf8 } from "../../helpers/utf8.ts";
import { SessionCodecError } from "./errors.ts";
import { PLAIN_VALUES_MAX } from "../../helpers/limits.ts";
import {
  KEPT_ENCODING_BYTES_MAX,
  SESSION_ITEMS_MAX,
  SESSION_MESSAGE_BYTES_MAX,
  SESSION_VALUES_MAX,
} from "../limits.ts";
import { assertPlain, isFrozenPlain } from "../../helpers/schema/plain.ts";
import { fail, type Schema, ShapeError } from "../../helpers/schema/schema.ts";
import { type Dependency, dependencySchema } from "./dependencies.ts";
import { agentMessageSchema, dispatcherMessageSchema } from "./message-schemas.ts";
import type { AgentMessage, DispatcherMessage } from "./messages.ts";

/**
 * First byte of a message. Raised when the format changes, so that older releases refuse the
 * message instead of misreading it.
 */
const SESSION_VERSION = 1;

const COMMA = 0x2c;

/**
 * Encodings of frozen dependencies. They are cached because each member of a network is sent to
 * every node of that network.
 */
const encodings = new WeakMap<Dependency, Uint8Array>();

/**
 * Encodes a message of an agent: a version byte, then JSON in UTF-8.
 * @throws SessionCodecError `too-large` beyond `SESSION_MESSAGE_BYTES_MAX`; `malformed` if the
 *   message is not valid.
 */
export function encodeAgentMessage(message: AgentMessage): Uint8Array {
  return encode(message, agentMessageSchema);
}

/**
 * Decodes and checks a message of an agent. Unknown fields are kept, since a later release may have
 * sent them.
 * @throws SessionCodecError for any input that is not a valid message.
 */
export function decodeAgentMessage(data: Uint8Array): AgentMessage {
  return decode(data, agentMessageSchema);
}

/**
 * Encodes a message of a dispatcher, like {@link encodeAgentMessage}. The encoding of deeply frozen
 * dependencies is cached.
 * @throws SessionCodecError
 */
export function encodeDispatcherMessage(message: DispatcherMessage): Uint8Array {
  if (message.type !== "assignments" || !Array.isArray(message.dependencies)) {
    return encode(message, dispatcherMessageSchema);
  }
  const { dependencies, ...rest } = message;
  const items = refuseMalformed(() => encodeAll(dependencies));
  return appendList(encode(rest, dispatcherMessageSchema), "dependencies", items);
}

/**
 * Decodes and checks a message of a dispatcher, like {@link decodeAgentMessage}.
 * @throws SessionCodecError
 */
export function decodeDispatcherMessage(data: Uint8Array): DispatcherMessage {
  return decode(data, dispatcherMessageSchema);
}

function encode(message: object, schema: Schema<unknown>): Uint8Array {
  check(message, schema);
  const data = encodeUtf8(JSON.stringify(message), 1);
  data[0] = SESSION_VERSION;
  assertSize(data.length);
  return data;
}

function decode<T>(data: Uint8Array, schema: Schema<T>): T {
  const value = parse(data);
  check(value, schema);
  return value as T;
}

function encodeAll(dependencies: readonly Dependency[]): Uint8Array[] {
  if (dependencies.length > SESSION_ITEMS_MAX) {
    fail("dependencies", `a list of at most ${SESSION_ITEMS_MAX} items`);
  }
  return dependencies.map(encodeDependency);
}

/**
 * Encodes a dependency as JSON in UTF-8. A frozen one is checked and encoded only once. `at` is its
 * position in the message, for the {@link ShapeError}.
 */
function encodeDependency(dependency: Dependency, at: number): Uint8Array {
  const kept = encodings.get(dependency);
  if (kept !== undefined) return kept;
  const isFrozen = isFrozenPlain(dependency, PLAIN_VALUES_MAX);
  dependencySchema.check(dependency, `dependencies[${at}]`);
  const data = encodeUtf8(JSON.stringify(dependency));
  if (isFrozen && data.length <= KEPT_ENCODING_BYTES_MAX) encodings.set(dependency, data);
  return data;
}

/** Adds a last field to an encoded message: a list of encoded items. */
function appendList(message: Uint8Array, name: string, items: readonly Uint8Array[]): Uint8Array {
  const start = encodeUtf8(`,"${name}":[`);
  const end = encodeUtf8("]}");
  const commas = Math.max(0, items.length - 1);
  const itemBytes = items.reduce((sum, item) => sum + item.length, commas);
  // Drop the closing brace, the last byte.
  const open = message.length - 1;
  const length = open + start.length + itemBytes + end.length;
  assertSize(length);
  const data = new Uint8Array(length);
  data.set(message.subarray(0, open));
  data.set(start, open);
  let at = open + start.length;
  for (const [index, item] of items.entries()) {
    if (index > 0) data[at++] = COMMA;
    data.set(item, at);
    at += item.length;
  }
  data.set(end, at);
  return data;
}

function parse(data: Uint8Array): unknown {
  assertSize(data.length);
  if (data.length === 0) throw new SessionCodecError("malformed", "the message is empty");
  if (data[0] !== SESSION_VERSION) {
    throw new SessionCodecError(
      "unsupported-version",
      `the message has format version ${data[0] ?? 0}; this release reads ${SESSION_VERSION}`,
    );
  }
  const text = decodeUtf8(data, 1);
  if (text === undefined) throw new SessionCodecError("malformed", "the message is not UTF-8");
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new SessionCodecError("malformed", "the message is not JSON", { cause });
  }
}

function check(value: unknown, schema: Schema<unknown>): void {
  refuseMalformed(() => {
    assertPlain(value, SESSION_VALUES_MAX);
    schema.check(value, "");
  });
}

function refuseMalformed<T>(run: () => T): T {
  try {
    return run();
  } catch (cause) {
    if (!(cause instanceof ShapeError)) throw cause;
    throw new SessionCodecError("malformed", `the message is malformed: ${cause.message}`, {
      cause,
    });
  }
}

function assertSize(length: number): void {
  if (length <= SESSION_MESSAGE_BYTES_MAX) return;
  throw new SessionCodecError(
    "too-large",
    `the message has ${length} bytes; the limit is ${SESSION_MESSAGE_BYTES_MAX}`,
  );
}
