import type { Changes, Member, NetworkChange, NetworkService, OverlayNetwork } from "../types.ts";
import { invalid } from "./check-values.ts";
import type { Steps } from "./steps.ts";

/** Values that must be unique: addresses in a network, VXLAN ids and published ports. */
export function claimsOfNetwork({ id, vxlanId, address }: OverlayNetwork): string[] {
  return [`VXLAN id ${vxlanId}`, addressClaim(id, address)];
}

export function claimsOfMember({ addresses }: Member): string[] {
  return addresses.map(({ networkId, address }) => addressClaim(networkId, address));
}

export function claimsOfService({ addresses, ports }: NetworkService): string[] {
  return [
    ...addresses.flatMap(({ networkId, virtualIp }) =>
      virtualIp === undefined ? [] : [addressClaim(networkId, virtualIp)],
    ),
    ...ports.map(({ protocol, publishedPort }) => portClaim(protocol, publishedPort)),
  ];
}

export function addressClaim(networkId: string, address: string): string {
  return `address ${address} of network ${networkId}`;
}

export function portClaim(protocol: string, port: number): string {
  return `published port ${port}/${protocol}`;
}

/** The object that uses a unique value. */
export interface Owner {
  readonly kind: "network" | "member" | "service";
  readonly id: string;
}

/** The desired state before a change. */
export interface ClaimHolder {
  readonly networks: ReadonlyMap<string, OverlayNetwork>;
  readonly members: ReadonlyMap<string, Member>;
  readonly services: ReadonlyMap<string, NetworkService>;
  readonly claims: ReadonlyMap<string, Owner>;
}

/**
 * @throws HostNetworkError if two objects would use the same value. Values that the change itself
 *   frees can be used again.
 */
export function* checkClaims(holder: ClaimHolder, change: NetworkChange): Steps<void> {
  const released = new Set<string>();
  yield* release(released, holder.networks, change.networks, claimsOfNetwork);
  yield* release(released, holder.members, change.members, claimsOfMember);
  yield* release(released, holder.services, change.services, claimsOfService);
  const taken = new Map<string, Owner>();
  function* take<T extends { readonly id: string }>(
    kind: Owner["kind"],
    { put = [] }: Changes<T> = {},
    claimsOf: (item: T) => string[],
  ): Steps<void> {
    // If a change contains an item twice, the last version counts.
    for (const [id, item] of new Map(put.map((each) => [each.id, each]))) {
      for (const claim of claimsOf(item)) {
        const other =
          taken.get(claim) ?? (released.has(claim) ? undefined : holder.claims.get(claim));
        if (other !== undefined) {
          throw invalid(`${kind} ${id}: ${other.kind} ${other.id} has the ${claim}`, "conflict");
        }
        taken.set(claim, { kind, id });
      }
      yield;
    }
  }
  yield* take("network", change.networks, claimsOfNetwork);
  yield* take("member", change.members, claimsOfMember);
  yield* take("service", change.services, claimsOfService);
}

function* release<T extends { readonly id: string }>(
  released: Set<string>,
  items: ReadonlyMap<string, T>,
  { put = [], remove = [] }: Changes<T> = {},
  claimsOf: (item: T) => string[],
): Steps<void> {
  for (const id of [...remove, ...put.map((item) => item.id)]) {
    const old = items.get(id);
    if (old !== undefined) for (const claim of claimsOf(old)) released.add(claim);
    yield;
  }
}
