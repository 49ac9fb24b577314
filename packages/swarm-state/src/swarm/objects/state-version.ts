import type { NewContent, Schema } from "../../helpers/schema/schema.ts";
import { KINDS, type SwarmObject } from "./object.ts";

/**
 * The state version that this release understands. It increases when a release adds a kind of
 * object, a field of a spec or a value that managers on an older release would reject or lose. New
 * content is refused until all managers of the swarm understand it; see `Cluster.stateVersion`.
 */
export const STATE_VERSION = 22;

/**
 * The state version of the oldest release that can run in a swarm with this one. Every manager
 * understands it, so only content of a later version needs a `since` mark.
 */
export const OLDEST_STATE_VERSION = 20;

/** The part of the object that needs the newest state version, if any part is marked. */
export function newContentOf(object: SwarmObject): NewContent | undefined {
  const { since, schema } = KINDS[object.kind];
  const content = (schema as Schema<SwarmObject>).newest?.(object);
  return content ?? (since === undefined ? undefined : { stateVersion: since, path: "" });
}
