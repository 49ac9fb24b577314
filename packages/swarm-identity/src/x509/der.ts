/** Tags of the DER elements that certificates and requests consist of. */
export const Tag = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  null: 0x05,
  objectId: 0x06,
  utf8String: 0x0c,
  printableString: 0x13,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
} as const;

/** One DER element. */
export interface Element {
  readonly tag: number;
  /** The content, without tag and length. */
  readonly body: Buffer;
  /** The whole element. */
  readonly raw: Buffer;
}

/**
 * Input is not DER, or not of the expected structure. Functions that read input turn it into an
 * `IdentityError`.
 */
export class DerError extends Error {
  override readonly name = "DerError";
}

/** Writes an element. */
export function encode(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(parts);
  if (body.length < 0x80) return Buffer.concat([Buffer.from([tag, body.length]), body]);
  const length = Buffer.from(evenHex(body.length), "hex");
  return Buffer.concat([Buffer.from([tag, 0x80 | length.length]), length, body]);
}

export function sequence(...parts: readonly Uint8Array[]): Buffer {
  return encode(Tag.sequence, ...parts);
}

/** Writes an object identifier such as `2.5.4.3`. */
export function objectId(text: string): Buffer {
  const [first = 0, second = 0, ...others] = text.split(".").map(Number);
  const bytes = [first * 40 + second, ...others].flatMap((value) => {
    const digits = [value & 0x7f];
    for (let rest = value >>> 7; rest > 0; rest >>>= 7) digits.unshift(0x80 | (rest & 0x7f));
    return digits;
  });
  return encode(Tag.objectId, Buffer.from(bytes));
}

/** Writes a bit string of whole bytes. */
export function bitString(bytes: Uint8Array): Buffer {
  return encode(Tag.bitString, Buffer.from([0]), bytes);
}

/** Reads consecutive elements. Refuses what DER forbids: indefinite, too long or padded lengths. */
export function readElements(bytes: Buffer): Element[] {
  const elements: Element[] = [];
  for (let start = 0; start < bytes.length;) {
    const element = readElement(bytes.subarray(start));
    elements.push(element);
    start += element.raw.length;
  }
  return elements;
}

/** Reads the only element in `bytes`, which must have this tag, and returns the elements in it. */
export function readSingleElement(bytes: Buffer, tag: number): Element[] {
  const [only, ...others] = readElements(bytes);
  if (others.length > 0) throw new DerError("it has trailing bytes");
  return readElements(bodyOf(only, tag));
}

/** Returns the body of an element that must exist and have this tag. */
export function bodyOf(element: Element | undefined, tag: number): Buffer {
  if (element?.tag !== tag) throw new DerError("its structure is invalid");
  return element.body;
}

function readElement(bytes: Buffer): Element {
  const [tag = 0, first] = bytes;
  if (first === undefined || (tag & 0x1f) === 0x1f) throw new DerError("its structure is invalid");
  // Three bytes of length are more than any limit here allows.
  const lengthBytes = first < 0x80 ? 0 : first - 0x80;
  if (first === 0x80 || lengthBytes > 3) throw new DerError("a length in it is invalid");
  const start = 2 + lengthBytes;
  if (bytes.length < start) throw new DerError("its end is missing");
  const length = lengthBytes === 0 ? first : bytes.readUIntBE(2, lengthBytes);
  if (lengthBytes > 0 && length < (lengthBytes === 1 ? 0x80 : 2 ** (8 * (lengthBytes - 1)))) {
    throw new DerError("a length in it is invalid");
  }
  if (bytes.length < start + length) throw new DerError("its end is missing");
  return {
    tag,
    body: bytes.subarray(start, start + length),
    raw: bytes.subarray(0, start + length),
  };
}

function evenHex(value: number): string {
  const hex = value.toString(16);
  return hex.length % 2 === 0 ? hex : `0${hex}`;
}
