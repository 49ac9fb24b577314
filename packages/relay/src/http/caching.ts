/*
 * Keeps caches from reusing a response that was meant for one client or one moment. A target cannot
 * do that for the options of its route, because it does not know of them.
 */
import { type Fields, itemsOf, valueOf, withReplaced } from "./fields.ts";

/** The fields that CDNs, Varnish and nginx obey instead of `Cache-Control`. */
const SHARED_CACHE_FIELD = /^(?:.+-cache-control|(?:edge|surrogate)-control|x-accel-expires)$/i;

/** A directive of `Cache-Control`. Its quoted argument may contain commas. */
const DIRECTIVE = /(?:[^",]|"[^"]*")+/g;

/** The directives that let a shared cache store a response. `private="name"` hides only a field. */
const SHARING_DIRECTIVE = /^(?:public|s-maxage|private)(?:=|$)/i;

/** Whether a field may let a cache reuse a response. */
export function allowsCaching([name, value]: Fields[number]): boolean {
  const isForCaches = /^(?:cache-control|expires)$/i.test(name) || SHARED_CACHE_FIELD.test(name);
  return isForCaches && value !== "" && !/no-store|no-cache/i.test(value);
}

/** The fields of a response that no cache may store. */
export function withNoStore(fields: Fields): Fields {
  return withReplaced(withoutSharedCacheFields(fields), [
    ["Cache-Control", "no-store"],
    ["Expires", ""],
  ]);
}

/** The fields of a response that only the client's own cache may store. */
export function withPrivate(fields: Fields, status: number): Fields {
  const directives = (valueOf(fields, "cache-control").match(DIRECTIVE) ?? []).map((directive) =>
    directive.trim(),
  );
  // The field of status 304 replaces the stored one, which may have said `no-cache`.
  if (status === 304 && directives.length === 0) directives.push("no-cache");
  const kept = directives.filter((directive) => !SHARING_DIRECTIVE.test(directive));
  return withReplaced(withoutSharedCacheFields(fields), [
    ["Cache-Control", ["private", ...kept].join(", ")],
  ]);
}

/** Adds the names that `Vary` lacks. */
export function withVary(fields: Fields, names: string): Fields {
  const present = itemsOf(valueOf(fields, "vary"));
  const added = names
    .split(",")
    .map((name) => name.trim())
    .filter((name) => !present.includes(name.toLowerCase()));
  if (added.length === 0 || present.includes("*")) return fields;
  // Some caches read only one line of this field.
  const all = [valueOf(fields, "vary"), ...added].filter((name) => name !== "");
  return withReplaced(fields, [["Vary", all.join(", ")]]);
}

function withoutSharedCacheFields(fields: Fields): Fields {
  return fields.filter(([name]) => !SHARED_CACHE_FIELD.test(name));
}
