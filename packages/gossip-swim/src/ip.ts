import { assert } from "./internal/assert.ts";
import { isSameBytes } from "./internal/bytes.ts";

/** Byte lengths of IPv4 and IPv6 addresses. */
const V4_BYTES = 4;
const V6_BYTES = 16;

/** Maximum length of an address as text. */
const TEXT_LENGTH_MAX = 45;

/**
 * Parses an IP address into network byte order: 4 bytes for IPv4, 16 for IPv6 and IPv4-mapped IPv6.
 * Returns undefined for anything else, such as a host name or an address with a zone
 * (`fe80::1%eth0`).
 */
export function ipBytes(text: string): Uint8Array | undefined {
  if (text.length > TEXT_LENGTH_MAX) return undefined;
  const bytes = text.includes(":") ? v6Bytes(text) : v4Bytes(text);
  return bytes && Uint8Array.from(bytes);
}

/**
 * Formats an address of 4 or 16 bytes as in RFC 5952. IPv4-mapped IPv6 becomes plain IPv4, because
 * IPv4 sockets accept no other form.
 */
export function ipText(ip: Uint8Array): string {
  assert(ip.length === V4_BYTES || ip.length === V6_BYTES, `an IP address of ${ip.length} bytes`);
  if (ip.length === V4_BYTES) return ip.join(".");
  if (isMapped(ip)) return ip.subarray(V6_BYTES - V4_BYTES).join(".");
  const groups = Array.from({ length: 8 }, (_, index) =>
    (((ip[2 * index] ?? 0) << 8) | (ip[2 * index + 1] ?? 0)).toString(16),
  );
  const { start, length } = longestZeros(groups);
  if (length < 2) return groups.join(":");
  return `${groups.slice(0, start).join(":")}::${groups.slice(start + length).join(":")}`;
}

/** Whether only this machine can reach the address. */
export function isLoopback(ip: Uint8Array): boolean {
  const text = ipText(ip);
  return text === "::1" || text.startsWith("127.");
}

/** Whether 16 bytes are an IPv4-mapped address, `::ffff:192.0.2.1`. */
function isMapped(ip: Uint8Array): boolean {
  return ip[10] === 0xff && ip[11] === 0xff && ip.subarray(0, 10).every((byte) => byte === 0);
}

function v4Bytes(text: string): readonly number[] | undefined {
  const parts = text.split(".");
  const isAddress =
    parts.length === V4_BYTES &&
    parts.every((part) => /^(?:0|[1-9]\d{0,2})$/.test(part) && Number(part) <= 255);
  return isAddress ? parts.map(Number) : undefined;
}

function v6Bytes(text: string): readonly number[] | undefined {
  const [head = "", tail, more] = text.split("::");
  if (more !== undefined) return undefined;
  if (tail === undefined) {
    const bytes = groupBytes(head, { mayEndInV4: true });
    return bytes?.length === V6_BYTES ? bytes : undefined;
  }
  const before = groupBytes(head, { mayEndInV4: false });
  const after = groupBytes(tail, { mayEndInV4: true });
  if (before === undefined || after === undefined) return undefined;
  const missing = V6_BYTES - before.length - after.length;
  // `::` replaces at least one group.
  if (missing < 2) return undefined;
  return [...before, ...new Array<number>(missing).fill(0), ...after];
}

/** Parses groups separated by colons. The last one may be an IPv4 address. */
function groupBytes(
  text: string,
  { mayEndInV4 }: { readonly mayEndInV4: boolean },
): readonly number[] | undefined {
  if (text === "") return [];
  const bytes: number[] = [];
  const groups = text.split(":");
  for (const [index, group] of groups.entries()) {
    if (/^[\da-f]{1,4}$/i.test(group)) {
      const value = parseInt(group, 16);
      bytes.push(value >>> 8, value & 0xff);
      continue;
    }
    const v4 = mayEndInV4 && index === groups.length - 1 ? v4Bytes(group) : undefined;
    if (v4 === undefined) return undefined;
    bytes.push(...v4);
  }
  return bytes;
}

/** Returns the longest run of zero groups; the first one if several are equally long. */
function longestZeros(groups: readonly string[]): {
  readonly start: number;
  readonly length: number;
} {
  let longest = { start: 0, length: 0 };
  let length = 0;
  for (const [index, group] of groups.entries()) {
    length = group === "0" ? length + 1 : 0;
    if (length > longest.length) longest = { start: index - length + 1, length };
  }
  return longest;
}

/** Compares two addresses; plain IPv4 equals its IPv4-mapped IPv6 form. */
export function isSameIp(a: Uint8Array, b: Uint8Array): boolean {
  return isSameBytes(shortest(a), shortest(b));
}

function shortest(ip: Uint8Array): Uint8Array {
  return ip.length === V6_BYTES && isMapped(ip) ? ip.subarray(V6_BYTES - V4_BYTES) : ip;
}
