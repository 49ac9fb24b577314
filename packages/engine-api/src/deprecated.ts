// Earlier releases exported these names from the main entry point, so they stay there.
export {
  /** @deprecated Internal to Waggle's packages. */
  hasStack,
  /** @deprecated Internal to Waggle's packages. */
  publicError,
  /** @deprecated Internal to Waggle's packages. */
  withoutCause,
} from "./internal.ts";
