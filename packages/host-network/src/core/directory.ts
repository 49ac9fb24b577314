import type { Member } from "../types.ts";
import type { NetworkModel } from "./model.ts";

/**
 * The desired state, and which of its members (containers, processes and hosts with addresses in
 * the networks) get connections.
 */
export interface ServiceDirectory {
  readonly model: NetworkModel;
  /** Whether the member is ready, and its host is not lost. */
  readonly isReady: (member: Member) => boolean;
}

/** The members with these ids. */
export function membersOf({ model }: ServiceDirectory, ids: Iterable<string>): Member[] {
  return [...ids].flatMap((id) => model.members.get(id) ?? []);
}

/** Whether the member is a fallback (`Member.standby`) whose host is not lost. */
export function isStandby({ isReady }: ServiceDirectory, member: Member): boolean {
  return member.standby === true && isReady({ ...member, ready: true });
}

/**
 * The members to which the names and virtual IPs of a service lead: the ready ones, or else the
 * fallback members.
 */
export function servingMembers(directory: ServiceDirectory, serviceId: string): Member[] {
  const members = membersOf(directory, directory.model.membersByService.get(serviceId));
  const ready = members.filter(directory.isReady);
  return ready.length > 0 ? ready : members.filter((member) => isStandby(directory, member));
}

/** The addresses of members in one network. */
export function addressesIn(networkId: string, members: readonly Member[]): string[] {
  return members.flatMap(({ addresses }) =>
    addresses.filter((each) => each.networkId === networkId).map(({ address }) => address),
  );
}
