import type { Address } from "../../address.ts";
import type { Announcement } from "../../codec/wire-messages.ts";
import { metaAnnouncedBytesMax, metaBytesMax } from "../../limits.ts";
import type { Member, MemberState } from "../../member.ts";
import { noBytes } from "../../codec/bytes.ts";
import { isSameBytes } from "../../internal/bytes.ts";
import { ipText, isSameIp } from "../../ip.ts";

/** Returns the address in an announcement. */
export function toAddress({ ip, port }: Pick<Announcement, "ip" | "port">): Address {
  return Object.freeze({ host: ipText(ip), port });
}

/** Converts an announcement to a member. Meta is empty while it is still to be fetched. */
export function toMember(announcement: Announcement, state: MemberState = "alive"): Member {
  const { name, incarnation, versions } = announcement;
  const meta = isMetaDigest(announcement.meta) ? noBytes : announcement.meta;
  return { name, address: toAddress(announcement), meta, incarnation, versions, state };
}

/** Whether two announcements have the same address. */
export function isAtSameAddress(a: Announcement, b: Announcement): boolean {
  return a.port === b.port && isSameIp(a.ip, b.ip);
}

/** Whether two announcements have the same meta and versions. */
export function isSameMeta(a: Announcement, b: Announcement): boolean {
  return isSameBytes(a.meta, b.meta) && isSameBytes(a.versions, b.versions);
}

/**
 * Meta that is too large for a packet is announced by its digest and fetched from the member:
 *
 *     c1 57 | length u32 BE | two hashes, u32 BE each
 *
 * No msgpack value starts with c1, so other meta cannot look like this.
 */
const META_DIGEST_BYTES = 14;

/** Returns the meta for the announcement: its digest if the meta is too large. */
export function announcedMeta(meta: Uint8Array): Uint8Array {
  return meta.length > metaAnnouncedBytesMax ? metaDigestOf(meta) : meta;
}

/** Whether meta is the digest of larger meta that must be fetched. */
export function isMetaDigest(meta: Uint8Array): boolean {
  if (meta.length !== META_DIGEST_BYTES || meta[0] !== 0xc1 || meta[1] !== 0x57) return false;
  const length = new DataView(meta.buffer, meta.byteOffset, META_DIGEST_BYTES).getUint32(2);
  return length > metaAnnouncedBytesMax && length <= metaBytesMax;
}

export function metaDigestOf(meta: Uint8Array): Uint8Array {
  const digest = new Uint8Array(META_DIGEST_BYTES);
  const view = new DataView(digest.buffer);
  let [first, second] = [0x811c9dc5, 0x9dc5811c];
  for (const byte of meta) {
    first = Math.imul(first ^ byte, 0x01000193);
    second = Math.imul(second ^ byte, 0x85ebca6b) ^ (second >>> 15);
  }
  view.setUint16(0, 0xc157);
  view.setUint32(2, meta.length);
  view.setUint32(6, first);
  view.setUint32(10, second);
  return digest;
}
