/**
 * Intended losses compared with `api/promised`: the line that `npm run api` prints, and the reason.
 * The command also fails if an entry no longer applies.
 */
export const exceptions: Readonly<Record<string, string>> = {};

/**
 * Types that occur in arguments only as a `Pick` of some members. So they count as only returned,
 * and may gain others.
 */
export const acceptedInPart: ReadonlySet<string> = new Set([
  // Users pass in only its method `propose`.
  "@waggle/raft#RaftNode",
]);
