/**
 * Intended losses compared with `api/promised`: the line that `npm run api` prints, and the reason. The command also fails
 * if an entry no longer applies.
 */
export const exceptions: Readonly<Record<string, string>> = {};

/**
 * Types that may get required members, although they occur in arguments. All other interfaces that users pass in get only
 * optional ones.
 */
export const services: ReadonlySet<string> = new Set([
  // Users pass in only its method `propose`.
  "@waggle/raft#RaftNode",
  // It reads the store's own indexes. A user's store hands on the views of `createSwarmStore`. `indexedView` completes
  // the views that planners get, and must notice a new member.
  "@waggle/swarm-state#View",
]);
