import type { ObjectKind, ObjectMeta, ObjectOf, View } from "@waggle/swarm-state";
import { ControlError, invalid } from "./errors.ts";

/**
 * Returns an object by id.
 * @throws ControlError `not-found`; `invalid-argument` if the id is empty.
 */
export function requireObject<K extends ObjectKind>(view: View, kind: K, id: string): ObjectOf<K> {
  if (id === "") throw invalid(`a ${kind} id is required`);
  const object = view.get(kind, id);
  if (object === undefined) throw new ControlError("not-found", `${kind} ${id} not found`);
  return object;
}

/**
 * Checks that the caller, who read `version`, knows the current spec. Changes by managers to other
 * fields are no conflict.
 * @throws ControlError `out-of-sequence`
 */
export function requireSpecSeen(object: ObjectMeta, version: number): void {
  const { version: newest, specIndex = newest } = object;
  // An entry in flight has a provisional, negative version.
  const isSpecInFlight = specIndex < 0;
  const isNewerThanAll = newest > 0 && version > newest;
  if (isSpecInFlight || version < specIndex || isNewerThanAll) {
    throw new ControlError("out-of-sequence", "update out of sequence");
  }
}
