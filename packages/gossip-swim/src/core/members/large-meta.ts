import type { Announcement } from "../../codec/wire-messages.ts";
import type { Slot } from "./directory.ts";
import { noBytes } from "../../codec/bytes.ts";
import { isSameBytes } from "../../internal/bytes.ts";
import { metaAnnouncedBytesMax, metaBytesMax } from "../../limits.ts";

/**
 * Meta that is too large for a packet is announced by a marker and fetched from the member:
 *
 *     c1 57 | length u32 BE | two hashes, u32 BE each
 *
 * No msgpack value starts with c1, so other meta cannot look like this.
 */
const MARKER_BYTES = 14;

/** Returns the meta for the announcement: a marker if the meta is too large. */
export function announcedMeta(meta: Uint8Array): Uint8Array {
  return meta.length > metaAnnouncedBytesMax ? markerOf(meta) : meta;
}

/** Whether meta is a marker for larger meta that must be fetched. */
export function isMarker(meta: Uint8Array): boolean {
  if (meta.length !== MARKER_BYTES || meta[0] !== 0xc1 || meta[1] !== 0x57) return false;
  const length = new DataView(meta.buffer, meta.byteOffset, MARKER_BYTES).getUint32(2);
  return length > metaAnnouncedBytesMax && length <= metaBytesMax;
}

function markerOf(meta: Uint8Array): Uint8Array {
  const marker = new Uint8Array(MARKER_BYTES);
  const view = new DataView(marker.buffer);
  let [first, second] = [0x811c9dc5, 0x9dc5811c];
  for (const byte of meta) {
    first = Math.imul(first ^ byte, 0x01000193);
    second = Math.imul(second ^ byte, 0x85ebca6b) ^ (second >>> 15);
  }
  view.setUint16(0, 0xc157);
  view.setUint32(2, meta.length);
  view.setUint32(6, first);
  view.setUint32(10, second);
  return marker;
}

/** The content of large meta by member: this node's own, and what was fetched. */
export class LargeMeta {
  readonly #bodies = new Map<Slot, { readonly marker: Uint8Array; readonly meta: Uint8Array }>();

  /** Stores this node's meta if it is too large for an announcement. Returns the meta to announce. */
  keep(self: Slot, meta: Uint8Array): Uint8Array {
    const marker = announcedMeta(meta);
    if (marker === meta) this.#bodies.delete(self);
    else this.#bodies.set(self, { marker, meta });
    return marker;
  }

  /** Call it before a member's announcement is replaced. Its meta stays visible until large meta is fetched. */
  keepPrevious(slot: Slot, { meta }: Announcement, next: Announcement): void {
    if (isMarker(next.meta) && !isMarker(meta)) this.#bodies.set(slot, { marker: noBytes, meta });
  }

  /** Returns a member's meta. While new large meta is being fetched: the previous one, or empty. */
  metaOf(slot: Slot, { meta }: Announcement): Uint8Array {
    return isMarker(meta) ? (this.#bodies.get(slot)?.meta ?? noBytes) : meta;
  }

  /** Whether the announced meta must still be fetched. */
  isMissing(slot: Slot, { meta }: Announcement): boolean {
    return isMarker(meta) && !isSameBytes(this.#bodies.get(slot)?.marker ?? noBytes, meta);
  }

  /** Stores fetched meta. Returns false if it does not match the announcement. */
  put(slot: Slot, { meta: marker }: Announcement, meta: Uint8Array): boolean {
    if (!isMarker(marker) || !isSameBytes(markerOf(meta), marker)) return false;
    this.#bodies.set(slot, { marker, meta });
    return true;
  }

  forget(slot: Slot): void {
    this.#bodies.delete(slot);
  }
}
