// Finds single objects in a view of the state.
import { type Artifact, artifactIdOf } from "../objects/artifact.ts";
import type { Certificate } from "../objects/certificate.ts";
import type { Cluster } from "../objects/cluster.ts";
import type { Issuers } from "../objects/issuers.ts";
import { OLDEST_STATE_VERSION } from "../objects/state-version.ts";
import type { User } from "../objects/user.ts";
import { type Volume, volumeId } from "../objects/volume.ts";
import type { View } from "./store.ts";

/** The artifact with this digest. */
export function findArtifact(view: Pick<View, "get">, digest: string): Artifact | undefined {
  const artifact = view.get("artifact", artifactIdOf(digest));
  return artifact?.digest === digest ? artifact : undefined;
}

/**
 * The IDs of the managers that store all blobs of the artifact. If there are none, the artifact is
 * lost until it is uploaded again.
 */
export function holdersOf(view: Pick<View, "get">, { holders }: Artifact): readonly string[] {
  return holders.filter((id) => view.get("node", id)?.manager !== undefined);
}

/** The automatic certificate of a host name. */
export function certificateOf(view: Pick<View, "byName">, host: string): Certificate | undefined {
  return view.byName("certificate", host);
}

/** The swarm's only cluster object. `undefined` until the swarm is initialised. */
export function clusterOf(view: Pick<View, "list">): Cluster | undefined {
  const [cluster] = view.list("cluster");
  return cluster;
}

/** The swarm's only object of the kind `issuers`, if it has one. */
export function issuersOf(view: Pick<View, "list">): Issuers | undefined {
  const [issuers] = view.list("issuers");
  return issuers;
}

/** The user that has this key. */
export function userWithKey(view: Pick<View, "list">, keyHash: string): User | undefined {
  return [...view.list("user")].find(({ keys }) => keys.some((key) => key.keyHash === keyHash));
}

/** The user whose unused invitation has this secret. It may have expired. */
export function invitedUser(view: Pick<View, "list">, secretHash: string): User | undefined {
  return [...view.list("user")].find(({ invitation }) => invitation?.secretHash === secretHash);
}

/** The volume with this name. Case matters, as in the Docker Engine. */
export function volumeNamed(view: Pick<View, "get">, name: string): Volume | undefined {
  return view.get("volume", volumeId(name));
}

/**
 * The state version that all managers of the swarm understand. Data from before 0.23.0 has a lower
 * version, or none, until the leader raises it. Managers of such releases cannot run in this swarm,
 * so the result is at least `OLDEST_STATE_VERSION`.
 */
export function swarmStateVersion(view: Pick<View, "list">): number {
  return Math.max(clusterOf(view)?.stateVersion ?? 1, OLDEST_STATE_VERSION);
}
