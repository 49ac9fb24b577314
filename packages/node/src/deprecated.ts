// Earlier releases exported these names from `/host`, so they stay there.
export {
  /** @deprecated Internal to Waggle's packages. */
  codeOf,
  /** @deprecated Internal to Waggle's packages. */
  connectFailure,
  /** @deprecated Internal to Waggle's packages. */
  type Finding,
  /** @deprecated Internal to Waggle's packages. */
  forwardAbort,
  /** @deprecated Internal to Waggle's packages. */
  type Host,
  /** @deprecated Internal to Waggle's packages. */
  isFreeForTcp,
  /** @deprecated Internal to Waggle's packages. */
  isLoopback,
  /** @deprecated Internal to Waggle's packages. */
  isRoot,
  /** @deprecated Internal to Waggle's packages. */
  LockedPorts,
  /** @deprecated Internal to Waggle's packages. */
  LOOPBACK,
  /** @deprecated Internal to Waggle's packages. */
  messageOf,
  /** @deprecated Internal to Waggle's packages. */
  outsideAddresses,
  /** @deprecated Internal to Waggle's packages. */
  systemDisk,
} from "./internal.ts";
