import type { Dependency } from "@waggle/swarm-state";

/**
 * What may be written to the disk:
 *
 * - `none`: no secrets and no keys.
 * - `issued-keys`: only the keys of the certificates that the swarm has obtained for routes.
 * - `all`: also the secrets of tasks, and the own certificates and password hashes of routes.
 */
export type SecretsOnDisk = "none" | "issued-keys" | "all";

/** Removes from an item what must stay off the disk. */
export function forDisk(item: Dependency, allowed: SecretsOnDisk): Dependency | undefined {
  if (allowed === "all") return item;
  if (item.kind === "secret") return undefined;
  if (item.kind !== "site") return item;
  const keepsKey = allowed === "issued-keys" && item.isIssued === true;
  return {
    ...item,
    // With an empty list of users, a route refuses all requests.
    routes: item.routes.map((route) =>
      route.htpasswd === undefined ? route : { ...route, htpasswd: "" },
    ),
    certificate: keepsKey ? item.certificate : undefined,
  };
}
