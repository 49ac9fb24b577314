import type { Announcement } from "../../codec/wire-messages.ts";
import { announcedMeta, isMarker, markerOf } from "./announcement.ts";
import type { Slot } from "./directory.ts";
import { noBytes } from "../../codec/bytes.ts";
import { isSameBytes } from "../../internal/bytes.ts";

/** Stores member metadata that is too large for a packet: this node's own, and that fetched from other members. Announcements carry only its digest. */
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
