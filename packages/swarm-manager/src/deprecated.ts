// Earlier releases exported these names from the main entry point, so they stay there.
export {
  /** @deprecated Internal to Waggle's packages. */
  describeCertificate,
  /** @deprecated Internal to Waggle's packages. */
  isKeyOfNode,
  /** @deprecated Internal to Waggle's packages. */
  otherManagers,
  /** @deprecated Internal to Waggle's packages. */
  ownCertificateOf,
  /** @deprecated Internal to Waggle's packages. */
  revisionChanges,
  /** @deprecated Internal to Waggle's packages. */
  validateNewCluster,
} from "./internal.ts";
