/** 8d65ee9 has these as required members, so that wrappers for 15d8c81 did not compile. */
const laterVolumeMethods = ["exportTogether", "failover", "remove"];

/**
 * Intended losses compared with `api/promised`: the line that `npm run api` prints, and the reason. The command also fails
 * if an entry no longer applies.
 */
export const exceptions: Readonly<Record<string, string>> = Object.fromEntries([
  [
    "@waggle/gossip-swim/driver: SwimDriverOptions.onHookError was removed",
    "No release had it. The promised type extends today's `SwimOptions`, which has gained it.",
  ],
  ...laterVolumeMethods.flatMap((name): [string, string][] => [
    [
      `@waggle/client: Volumes.${name} may now be missing`,
      "Wrappers for 15d8c81 lack it. `client.volumes` has the type `FullVolumes`, which has it.",
    ],
    [
      `@waggle/client: Client.volumes.${name} is now required`,
      "It was required before, but a value of the type `Volumes` may now lack it. Callers of `client.volumes` need it.",
    ],
  ]),
]);

/** Types that occur in arguments only as a `Pick` of some members. So they count as only returned, and may gain others. */
export const acceptedInPart: ReadonlySet<string> = new Set([
  // Users pass in only its method `propose`.
  "@waggle/raft#RaftNode",
]);
