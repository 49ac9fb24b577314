import type { Value } from "../../codec/msgpack/read-value.ts";
import { noBytes } from "../../codec/bytes.ts";
import { decodeText } from "../../codec/text.ts";
import { CodecError } from "../../errors.ts";
import { lamportTimeMax } from "./limits.ts";

/**
 * Reads the fields of one of Serf's structs. Missing and nil fields are zero or empty. All methods
 * throw CodecError `malformed` and `too-large`.
 */
export class MessageBody {
  readonly #fields: ReadonlyMap<string, Value>;

  constructor(value: Value) {
    this.#fields = value instanceof Map ? value : new Map<string, Value>();
    if (value !== undefined && !(value instanceof Map)) throw malformed("a struct");
  }

  number(name: string): number {
    return numberOf(this.#fields.get(name) ?? 0);
  }

  uint(name: string, max: number): number {
    const value = this.number(name);
    if (!Number.isInteger(value) || value < 0 || value > max) throw malformed(name);
    return value;
  }

  /** Reads a Lamport time. */
  time(name: string): number {
    return this.uint(name, lamportTimeMax);
  }

  isTrue(name: string): boolean {
    const value = this.#fields.get(name);
    return value === true || value === 1;
  }

  bytes(name: string, bytesMax: number): Uint8Array {
    const value = this.#fields.get(name) ?? noBytes;
    if (!(value instanceof Uint8Array)) throw malformed(name);
    if (value.length > bytesMax) {
      throw new CodecError("too-large", `${name} exceeds ${bytesMax} bytes`);
    }
    return value;
  }

  text(name: string, bytesMax: number): string {
    return textOf(this.bytes(name, bytesMax));
  }

  list(name: string): readonly Value[] {
    const value = this.#fields.get(name) ?? [];
    if (!isList(value)) throw malformed(name);
    return value;
  }

  /** Reads the entries of a map. */
  entries(name: string): readonly (readonly [string, Value])[] {
    const value = this.#fields.get(name) ?? new Map<string, Value>();
    if (!(value instanceof Map)) throw malformed(name);
    return [...(value as ReadonlyMap<string, Value>)];
  }

  body(name: string): MessageBody {
    return new MessageBody(this.#fields.get(name));
  }
}

/** Checks that a value is a number. @throws CodecError `malformed` */
export function numberOf(value: Value): number {
  if (typeof value === "number") return value;
  throw malformed("a number");
}

/** Checks that a value is bytes. @throws CodecError `malformed` */
export function bytesOf(value: Value): Uint8Array {
  if (value instanceof Uint8Array) return value;
  throw malformed("an item of a list");
}

/** Checks that a value is text. @throws CodecError `malformed` */
export function textOf(value: Value): string {
  const bytes = bytesOf(value);
  return decodeText(bytes, 0, bytes.length);
}

function isList(value: Value): value is readonly Value[] {
  return Array.isArray(value);
}

function malformed(what: string): CodecError {
  return new CodecError("malformed", `${what} has an invalid value`);
}
