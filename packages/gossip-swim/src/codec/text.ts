/*
 * Go strings can contain any bytes. Bytes that are not UTF-8 are mapped to lone surrogates, U+DC80
 * to U+DCFF. So different bytes give different text, and encoding restores the original bytes.
 */
const escapeBase = 0xdc00;
const escapeMin = 0xdc80;
const escapeMax = 0xdcff;

/**
 * Encodes text for the wire. Lone surrogates outside of U+DC80 to U+DCFF become the replacement
 * character.
 */
export function encodeText(text: string): Uint8Array {
  const bytes: number[] = [];
  for (const letter of text) {
    const point = letter.codePointAt(0) ?? 0;
    if (point >= escapeMin && point <= escapeMax) bytes.push(point - escapeBase);
    else appendPoint(bytes, point >= 0xd800 && point <= 0xdfff ? 0xfffd : point);
  }
  return Uint8Array.from(bytes);
}

/** Decodes a part of `bytes`. Accepts any bytes. */
export function decodeText(bytes: Uint8Array, start: number, end: number): string {
  let bits = 0;
  for (let at = start; at < end; at += 1) bits |= bytes[at] ?? 0;
  return bits < 0x80 ? decodeAscii(bytes, start, end) : decodeAnyText(bytes, start, end);
}

/** Decodes ASCII several characters at a time, which is faster than one by one. */
function decodeAscii(bytes: Uint8Array, start: number, end: number): string {
  let text = "";
  let at = start;
  for (; at + 4 <= end; at += 4) {
    text += String.fromCharCode(
      bytes[at] ?? 0,
      bytes[at + 1] ?? 0,
      bytes[at + 2] ?? 0,
      bytes[at + 3] ?? 0,
    );
  }
  for (; at < end; at += 1) text += String.fromCharCode(bytes[at] ?? 0);
  return text;
}

function decodeAnyText(bytes: Uint8Array, start: number, end: number): string {
  let text = "";
  let at = start;
  while (at < end) {
    const point = pointAt(bytes, at, end);
    if (point < 0) {
      text += String.fromCharCode(escapeBase + (bytes[at] ?? 0));
      at += 1;
    } else {
      text += String.fromCodePoint(point);
      at += pointBytes(point);
    }
  }
  return text;
}

/** Appends the UTF-8 encoding of a code point. */
function appendPoint(bytes: number[], point: number): void {
  if (point < 0x80) bytes.push(point);
  else if (point < 0x800) bytes.push(0xc0 | (point >> 6), 0x80 | (point & 0x3f));
  else if (point < 0x10000) {
    bytes.push(0xe0 | (point >> 12), 0x80 | ((point >> 6) & 0x3f), 0x80 | (point & 0x3f));
  } else {
    bytes.push(
      0xf0 | (point >> 18),
      0x80 | ((point >> 12) & 0x3f),
      0x80 | ((point >> 6) & 0x3f),
      0x80 | (point & 0x3f),
    );
  }
}

/** Minimum code point by number of continuation bytes. Lower ones are overlong encodings. */
const leastPoint = [0, 0x80, 0x800, 0x10000] as const;

/** Decodes the code point at `index`. Returns -1 if there is no valid one before `end`. */
function pointAt(bytes: Uint8Array, index: number, end: number): number {
  const lead = bytes[index] ?? 0;
  const more = continuationBytes(lead);
  if (more < 0 || index + more >= end) return -1;
  let point = more === 0 ? lead : lead & (0x3f >> more);
  for (let n = 1; n <= more; n += 1) {
    const byte = bytes[index + n] ?? 0;
    if ((byte & 0xc0) !== 0x80) return -1;
    point = (point << 6) | (byte & 0x3f);
  }
  const least = leastPoint[more] ?? 0;
  if (point < least || point > 0x10ffff || (point >= 0xd800 && point <= 0xdfff)) return -1;
  return point;
}

/** Length of the UTF-8 encoding of a code point. */
function pointBytes(point: number): number {
  if (point < 0x80) return 1;
  if (point < 0x800) return 2;
  return point < 0x10000 ? 3 : 4;
}

function continuationBytes(lead: number): number {
  if (lead < 0x80) return 0;
  if ((lead & 0xe0) === 0xc0) return 1;
  if ((lead & 0xf0) === 0xe0) return 2;
  return (lead & 0xf8) === 0xf0 ? 3 : -1;
}
