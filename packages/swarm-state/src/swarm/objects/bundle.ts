import type { ContainerSpec } from "./container-spec.ts";

/** Feature flag in `engine.features`: the node can unpack bundles. */
export const BUNDLES_FEATURE = "bundles";

/**
 * The media type of the configuration in a bundle's manifest. Its layers are plain tar archives.
 */
export const BUNDLE_MEDIA_TYPE = "application/vnd.waggle.bundle.v1+json";

/**
 * The digests of the bundles that a spec names: folders that the managers store, and that nodes
 * unpack.
 */
export function bundlesOf({ bundle, mounts = [] }: ContainerSpec): readonly string[] {
  const mounted = mounts.filter(({ type }) => type === "bundle").map(({ source }) => source);
  return [...new Set(bundle === undefined ? mounted : [bundle, ...mounted])];
}
