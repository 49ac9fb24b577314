import type { NetworkAddress } from "./network-address.ts";
import type { SwarmObject } from "./object.ts";
import { hasEnded } from "./task.ts";

const NO_ADDRESSES: readonly NetworkAddress[] = [];

/**
 * The addresses of a task, node or service: one per network. A node also has those of its
 * attachments.
 */
export function addressesOf(object: SwarmObject): readonly NetworkAddress[] {
  if (object.kind === "node" && object.attachments !== undefined) {
    return [...(object.addresses ?? []), ...object.attachments];
  }
  if (object.kind === "task" || object.kind === "node") return object.addresses ?? NO_ADDRESSES;
  if (object.kind === "service") return object.endpoint?.virtualAddresses ?? NO_ADDRESSES;
  return NO_ADDRESSES;
}

/**
 * Whether the object's addresses are in use. A task's addresses are free again once it has ended.
 */
export function holdsAddresses(object: SwarmObject): boolean {
  return object.kind !== "task" || !hasEnded(object);
}
