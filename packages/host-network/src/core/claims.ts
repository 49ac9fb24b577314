import type { Changes, Member, NetworkChange, NetworkService, OverlayNetwork } from "../types.ts";
import { invalid } from "./check-values.ts";
import type { Steps } from "./steps.ts";

/** A value that must be unique: an address in a network, a VXLAN id or a published port. */
export interface Claim {
  /** Only for an address. */
  readonly networkId?: string;
  readonly value: string;
}

export function claimsOfNetwork({ id, vxlanId, address }: OverlayNetwork): Claim[] {
  return [{ value: `VXLAN id ${vxlanId}` }, addressClaim(id, address)];
}

export function claimsOfMember({ addresses }: Member): Claim[] {
  return addresses.map(({ networkId, address }) => addressClaim(networkId, address));
}

export function claimsOfService({ addresses, ports }: NetworkService): Claim[] {
  return [
    ...addresses.flatMap(({ networkId, virtualIp }) =>
      virtualIp === undefined ? [] : [addressClaim(networkId, virtualIp)],
    ),
    ...ports.map(({ protocol, publishedPort }) => portClaim(protocol, publishedPort)),
  ];
}

export function addressClaim(networkId: string, address: string): Claim {
  return { networkId, value: address };
}

export function portClaim(protocol: string, port: number): Claim {
  return { value: `published port ${port}/${protocol}` };
}

function describe({ networkId, value }: Claim): string {
  return networkId === undefined ? value : `address ${value} of network ${networkId}`;
}

/** The object that uses a unique value. */
export interface Owner {
  readonly kind: "network" | "member" | "service";
  readonly id: string;
}

/** The owners of unique values. A map for each network saves a combined key for each address. */
export class ClaimOwners {
  readonly #byNetwork = new Map<string | undefined, Map<string, Owner>>();

  get({ networkId, value }: Claim): Owner | undefined {
    return this.#byNetwork.get(networkId)?.get(value);
  }

  set({ networkId, value }: Claim, owner: Owner): void {
    this.#byNetwork.getOrInsertComputed(networkId, () => new Map()).set(value, owner);
  }

  delete({ networkId, value }: Claim): void {
    const owners = this.#byNetwork.get(networkId);
    owners?.delete(value);
    if (owners?.size === 0) this.#byNetwork.delete(networkId);
  }
}

/** The desired state before a change. */
export interface ClaimHolder {
  readonly networks: ReadonlyMap<string, OverlayNetwork>;
  readonly members: ReadonlyMap<string, Member>;
  readonly services: ReadonlyMap<string, NetworkService>;
  readonly claims: ClaimOwners;
}

/**
 * @throws HostNetworkError if two objects would use the same value. Values that the change itself
 *   frees can be used again.
 */
export function* checkClaims(holder: ClaimHolder, change: NetworkChange): Steps<void> {
  const replaced = {
    network: idsIn(change.networks),
    member: idsIn(change.members),
    service: idsIn(change.services),
  };
  const taken = new ClaimOwners();
  const ownerOf = (claim: Claim): Owner | undefined => {
    const old = holder.claims.get(claim);
    return old === undefined || replaced[old.kind].has(old.id) ? taken.get(claim) : old;
  };
  for (const [owner, claims] of claimsIn(change)) {
    for (const claim of claims) {
      const other = ownerOf(claim);
      if (other !== undefined) {
        const message = `${owner.kind} ${owner.id}: ${other.kind} ${other.id} has the ${describe(claim)}`;
        throw invalid(message, "conflict");
      }
      taken.set(claim, owner);
    }
    yield;
  }
}

function* claimsIn({ networks, members, services }: NetworkChange): Generator<[Owner, Claim[]]> {
  for (const item of lastVersions(networks)) {
    yield [{ kind: "network", id: item.id }, claimsOfNetwork(item)];
  }
  for (const item of lastVersions(members)) {
    yield [{ kind: "member", id: item.id }, claimsOfMember(item)];
  }
  for (const item of lastVersions(services)) {
    yield [{ kind: "service", id: item.id }, claimsOfService(item)];
  }
}

/** If a change contains an item twice, the last version counts. */
function lastVersions<T extends { readonly id: string }>({
  put = [],
}: Changes<T> = {}): Iterable<T> {
  return put.length < 2 ? put : new Map(put.map((item) => [item.id, item])).values();
}

function idsIn({ put = [], remove = [] }: Changes<{ readonly id: string }> = {}): Set<string> {
  const ids = new Set(remove);
  for (const { id } of put) ids.add(id);
  return ids;
}
