import { IGNORED_FIELD_CHARS_MAX, IGNORED_FIELDS_MAX } from "../limits.ts";
import type { Reader } from "./codec.ts";
import { escapeControls } from "./escape-controls.ts";

/** Reads a request's body, with a warning for each field that Docker's API does not define. */
export function readWithWarnings<T>(
  codec: Reader<T>,
  json: unknown,
): { readonly value: T; readonly warnings: readonly string[] } {
  const ignored: string[] = [];
  const value = codec.read(json, "", ignored);
  const warnings = ignored.slice(0, IGNORED_FIELDS_MAX).map((path) => {
    const name = escapeControls(path.slice(0, IGNORED_FIELD_CHARS_MAX));
    return `The field ${name} was ignored: Docker's API does not define it.`;
  });
  const more = ignored.length - warnings.length;
  if (more > 0) warnings.push(`${more} more unknown fields were ignored.`);
  return { value, warnings };
}
