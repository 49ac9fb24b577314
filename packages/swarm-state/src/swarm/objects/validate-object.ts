import { PLAIN_VALUES_MAX } from "../../helpers/limits.ts";
import { freezePlain, freezeSharedPart, type PlainSize } from "../../helpers/schema/plain.ts";
import { isPlain, ShapeError } from "../../helpers/schema/schema.ts";
import { isObjectKind, KINDS, type SwarmObject } from "./object.ts";

/**
 * Checks all fields that this release knows, then deeply freezes the object. Unknown fields are
 * kept. Throws a {@link ShapeError} that names the invalid field.
 */
export function validateObject(value: unknown): asserts value is SwarmObject {
  validateAndMeasure(value);
}

/** As {@link validateObject}; returns the size of the object. */
export function validateAndMeasure(value: unknown): PlainSize {
  if (!isPlain(value)) throw new ShapeError("value: expected an object");
  const { kind, spec, service } = value;
  if (!isObjectKind(kind)) throw new ShapeError("kind: unknown kind of object");
  KINDS[kind].schema.check(value, "");
  // All tasks of a service share its spec and labels, and so do all versions of a task.
  if (kind === "task") {
    for (const part of [spec, service]) if (isPlain(part)) freezeSharedPart(part, PLAIN_VALUES_MAX);
  }
  return freezePlain(value, PLAIN_VALUES_MAX);
}
