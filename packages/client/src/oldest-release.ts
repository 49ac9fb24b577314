/** The oldest release whose nodes may be in one swarm with the nodes of this release. */
export const OLDEST_RELEASE = "0.30.0";

/** The version of `@waggle/node` in that release. The nodes that it embeds report it. */
export const OLDEST_LIBRARY = "0.27.0";

/** What a user does about a node that is older than {@link OLDEST_RELEASE}. */
export const UPGRADE_STEP: string =
  `Update all machines to ${OLDEST_RELEASE} first,` +
  " with `swarm-node machine update` of that release.";

/** Whether a release, such as `0.29.1`, is older than {@link OLDEST_RELEASE}. */
export function isUnsupportedRelease(release: string): boolean {
  return release.localeCompare(OLDEST_RELEASE, "en", { numeric: true }) < 0;
}
