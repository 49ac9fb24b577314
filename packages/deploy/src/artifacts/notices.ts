import { NOTICE_PATHS_MAX } from "../limits.ts";

/** The text with the first of the names, or nothing if there are none. */
export function noticeForPaths(names: readonly string[], text: string): string[] {
  if (names.length === 0) return [];
  const more = names.length - NOTICE_PATHS_MAX;
  const list = names.slice(0, NOTICE_PATHS_MAX).join(", ");
  return [`${text}: ${list}${more > 0 ? `, and ${more} more` : ""}`];
}
