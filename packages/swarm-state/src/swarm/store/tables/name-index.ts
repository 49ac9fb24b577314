import { unreachable } from "../../../helpers/assert.ts";
import { hostnameOf } from "../../objects/node.ts";
import type { SwarmObject } from "../../objects/object.ts";

/** Normalises a name for comparison, which ignores case. */
export function foldName(name: string): string {
  return name.toLowerCase();
}

/**
 * The normalised name under which an object is indexed. Undefined if it has none yet. Tasks are not
 * indexed, since their names contain their ids.
 */
export function nameOf(object: SwarmObject): string | undefined {
  switch (object.kind) {
    case "cluster":
    case "service":
    case "network":
    case "secret":
    case "config":
      return foldName(object.spec.name);
    case "node":
      return foldName(hostnameOf(object)) || undefined;
    case "certificate":
    case "stack":
    case "user":
    case "variables":
      return foldName(object.name);
    case "task":
    case "revision":
    case "volume":
    case "artifact":
    case "issuers":
    case "alerts":
    case "offsite":
      return undefined;
    default:
      return unreachable(object);
  }
}
