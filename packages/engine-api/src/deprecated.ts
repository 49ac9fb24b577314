// Earlier releases exported these names from the main entry point, so they stay there.
export {
  /** @deprecated Internal to Waggle's packages. */
  canAccessStack as hasStack,
  /** @deprecated Internal to Waggle's packages. */
  redactError as publicError,
  /** @deprecated Internal to Waggle's packages. */
  redactCause as withoutCause,
} from "./internal.ts";
