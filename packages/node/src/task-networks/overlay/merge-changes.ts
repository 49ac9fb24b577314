import type { Changes, NetworkChange } from "@waggle/host-network";

/** Combines two changes into one with the same result. */
export function mergeChanges(first: NetworkChange, second: NetworkChange): NetworkChange {
  return {
    networks: mergeItems(first.networks, second.networks),
    members: mergeItems(first.members, second.members),
    services: mergeItems(first.services, second.services),
  };
}

export function isEmpty({ networks, members, services }: NetworkChange): boolean {
  return [networks, members, services].every(
    ({ put = [], remove = [] } = {}) => put.length + remove.length === 0,
  );
}

function mergeItems<T extends { readonly id: string }>(
  first: Changes<T> = {},
  second: Changes<T> = {},
): Changes<T> {
  const put = new Map<string, T>();
  const remove = new Set<string>();
  for (const changes of [first, second]) {
    for (const id of changes.remove ?? []) {
      put.delete(id);
      remove.add(id);
    }
    for (const item of changes.put ?? []) {
      put.set(item.id, item);
      remove.delete(item.id);
    }
  }
  return { put: [...put.values()], remove: [...remove] };
}
