import type { Announcement } from "../../codec/wire-messages.ts";
import { announcedMeta, isMetaDigest, metaDigestOf } from "./announcement.ts";
import type { Slot } from "./directory.ts";
import { noBytes } from "../../codec/bytes.ts";
import { isSameBytes } from "../../internal/bytes.ts";

/**
 * Stores member metadata that is too large for a packet: this node's own, and that fetched from
 * other members. Announcements carry only its digest.
 */
export class LargeMeta {
  readonly #bodies = new Map<
    Slot,
    { readonly metaDigest: Uint8Array; readonly meta: Uint8Array }
  >();

  /**
   * Stores this node's meta if it is too large for an announcement. Returns the meta to announce.
   */
  storeLocal(self: Slot, meta: Uint8Array): Uint8Array {
    const metaDigest = announcedMeta(meta);
    if (metaDigest === meta) this.#bodies.delete(self);
    else this.#bodies.set(self, { metaDigest, meta });
    return metaDigest;
  }

  /**
   * Keeps a member's current small meta visible until its new large meta is fetched. Call it before
   * replacing the announcement.
   */
  keepPrevious(slot: Slot, { meta }: Announcement, next: Announcement): void {
    if (isMetaDigest(next.meta) && !isMetaDigest(meta)) {
      this.#bodies.set(slot, { metaDigest: noBytes, meta });
    }
  }

  /** Returns a member's meta. While new large meta is being fetched: the previous one, or empty. */
  metaOf(slot: Slot, { meta }: Announcement): Uint8Array {
    return isMetaDigest(meta) ? (this.#bodies.get(slot)?.meta ?? noBytes) : meta;
  }

  /** Whether the announced meta must still be fetched. */
  isMissing(slot: Slot, { meta }: Announcement): boolean {
    return isMetaDigest(meta) && !isSameBytes(this.#bodies.get(slot)?.metaDigest ?? noBytes, meta);
  }

  /** Stores fetched meta. Returns false if it does not match the announcement. */
  put(slot: Slot, { meta: metaDigest }: Announcement, meta: Uint8Array): boolean {
    if (!isMetaDigest(metaDigest) || !isSameBytes(metaDigestOf(meta), metaDigest)) return false;
    this.#bodies.set(slot, { metaDigest, meta });
    return true;
  }

  forget(slot: Slot): void {
    this.#bodies.delete(slot);
  }
}
