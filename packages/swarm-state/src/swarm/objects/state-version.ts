import type { NewContent, Schema } from "../../helpers/schema/schema.ts";
import { KINDS, type SwarmObject } from "./object.ts";

/**
 * The state version that this release understands. It increases when a release adds a kind of
 * object, a field of a spec or a value that managers on an older release would reject or lose. New
 * content is refused until all managers of the swarm understand it; see `Cluster.stateVersion`.
 */
export const STATE_VERSION = 20;

/**
 * The part of the object that managers of earlier releases do not understand. For a kind added
 * after state version 1, it returns that kind's version and an empty path, without inspecting the
 * fields.
 */
export function newContentOf(object: SwarmObject): NewContent | undefined {
  const { since, schema } = KINDS[object.kind];
  if (since > 1) return { stateVersion: since, path: "" };
  return (schema as Schema<SwarmObject>).newest?.(object);
}
