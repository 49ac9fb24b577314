/*
 * All members on a node have its address and its WireGuard key. So a message leaves both out of a
 * member if the agent has them already, in the member of the node. An empty `host` marks that.
 */
import type { Dependency, NetworkMember } from "./dependencies.ts";

/** Finds a member that the agent has when it reads the item. */
type FindMember = (id: string) => Dependency | undefined;

/** Each member has one short form, so that it is encoded once. */
const shortForms = new WeakMap<NetworkMember, NetworkMember>();

/** Returns the short form of a member if the agent can expand it, or else the item. */
export function shortenMember<Item extends Dependency>(
  item: Item,
  find: FindMember,
): Item | NetworkMember {
  if (item.kind !== "member" || item.id === item.nodeId) return item;
  const node = find(item.nodeId);
  if (node?.kind !== "member" || node.host !== item.host || node.hostKey !== item.hostKey) {
    return item;
  }
  return shortForms.getOrInsertComputed(item, (member) =>
    Object.freeze({ ...member, host: "", hostKey: undefined }),
  );
}

/** Reverses {@link shortenMember}. */
export function expandMember(item: Dependency, find: FindMember): Dependency {
  if (item.kind !== "member" || item.host !== "" || item.id === item.nodeId) return item;
  const node = find(item.nodeId);
  if (node?.kind !== "member") return item;
  const { host, hostKey } = node;
  return { ...item, host, ...(hostKey !== undefined && { hostKey }) };
}
