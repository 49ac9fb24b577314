import type { Route } from "../http-types.ts";
import { allowsCaching, withNoStore, withVary } from "./caching.ts";
import { type Fields, withReplaced } from "./fields.ts";

/** Applies the fixed headers of a route to the fields of a response with this status. */
export function withFixedHeaders(
  fields: Fields,
  status: number,
  headers: Route["responseHeaders"],
): Fields {
  if (headers === undefined) return fields;
  const fixed = Object.entries(headers);
  // Without the target's own `Vary`, a cache would give one client's variant to another.
  const vary = fixed.find(([name, value]) => name.toLowerCase() === "vary" && value !== "");
  const replacements = fixed.filter((field) => field !== vary);
  const all = withReplaced(vary === undefined ? fields : withVary(fields, vary[1]), replacements);
  // A fixed lifetime is meant for the content. An error would outlive its cause.
  return status >= 400 && fixed.some(allowsCaching) ? withNoStore(all) : all;
}
