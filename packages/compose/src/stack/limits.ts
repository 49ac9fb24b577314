// The limits of the managers. A project that exceeds one is adjusted or refused here, where its
// lines are known.

/** The most characters in the name of a stack, service or network. */
export const NAME_LENGTH_MAX = 63;

/** The most characters in the name of a secret or config, before the managers add their suffix. */
export const FILE_NAME_LENGTH_MAX = 55;

/** The size that a secret or config must stay below. */
export const FILE_BYTES_END = { secret: 512_000, config: 1_024_000 } as const;

/** The maximum size of a seccomp profile, in bytes. */
export const PROFILE_BYTES_MAX = 131_072;

/** How many untracked entries of a volume's folder are compared with the earlier deployment's. */
export const LISTED_ENTRIES_MAX = 20_000;

/** Above this total size, untracked files are compared by size and time, instead of content. */
export const UNTRACKED_BYTES_MAX: number = 256 * 1024 ** 2;
