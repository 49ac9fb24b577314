import { type NodeId, nodeId } from "@waggle/raft-core";
import type { Address } from "@waggle/transport";
import { checkAddress, checkId, checkType } from "../arguments.ts";
import { ADDRESSES_MAX } from "../limits.ts";

/** The addresses of members, as one member knows them. Pass it to `createPeerTransport`. */
export interface AddressBook {
  /** The member that owns the book. */
  readonly id: NodeId;
  readonly get: (id: number) => Address | undefined;
  /**
   * Sets a member's address, effective from the next dial. A full book evicts the least recently
   * set address.
   */
  readonly set: (id: number, address: Address) => void;
  readonly delete: (id: number) => void;
  readonly entries: () => readonly (readonly [NodeId, Address])[];
}

/**
 * Creates the address book of a member.
 * @param known - Addresses by member id. One running member is enough to learn the others. The
 *   owner's entry is the address that it announces; default: the one it listens on.
 */
export function createAddressBook(
  id: NodeId,
  known: Readonly<Record<number, Address>> = {},
): AddressBook {
  checkId("id", id);
  checkType("the known addresses", known, "object");
  const addresses = new Map<number, Address>();
  const set = (member: number, address: Address): void => {
    checkId("the id of an address", member);
    checkAddress(`the address of member ${member}`, address);
    const { host, port } = address;
    addresses.delete(member);
    addresses.set(nodeId(member), { host, port });
    for (const oldest of addresses.keys()) {
      if (addresses.size <= ADDRESSES_MAX) break;
      if (oldest !== id) addresses.delete(oldest);
    }
  };
  for (const [member, address] of Object.entries(known)) set(Number(member), address);
  return {
    id,
    get: (member) => addresses.get(member),
    set,
    delete: (member) => void addresses.delete(member),
    entries: () => [...addresses].map(([member, address]) => [nodeId(member), address]),
  };
}
