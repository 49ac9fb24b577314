/**
 * Removes a prefix from a path that matches it, with or without a query. Segments are counted,
 * because the client may have escaped their letters.
 */
export function withoutPrefix(target: string, prefix = ""): string {
  let rest = target;
  for (let segments = prefix.split("/").length - 1; segments > 0; segments--) {
    rest = rest.replace(/^\/[^/?]*/, "");
  }
  return rest.startsWith("/") ? rest : `/${rest}`;
}
