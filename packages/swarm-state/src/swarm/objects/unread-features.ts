/**
 * Flags in `engine.features` that only managers of 0.30.0 read. Without them, such a manager takes
 * the node for an outdated one. Delete the list when `OLDEST_RELEASE` is later than 0.30.0.
 */
export const UNREAD_FEATURES: Readonly<Record<"always" | "withEngine", readonly string[]>> = {
  always: [
    "task-access/1",
    "port-forward/1",
    "one-off/1",
    "stored-images",
    "routes",
    "load-balancers",
    "route-checks",
    "route-options",
    "ingress-growth",
  ],
  withEngine: [
    "host-pid",
    "volume-files",
    "volume-copies",
    "volume-points",
    "volume-moments",
    "store-transfers",
    "store-holds",
  ],
};
