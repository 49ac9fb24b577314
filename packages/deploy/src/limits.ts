/**
 * How long a deployment waits for the local Engine's first response, and for a plugin or credential
 * helper of `docker`.
 */
export const DOCKER_RESPONSE_TIMEOUT_MS = 10_000;

/**
 * Timeout for the first byte of an Engine's response to a build or an image export. It first stores
 * the context, or packs the image.
 */
export const ENGINE_WORK_TIMEOUT_MS = 3_600_000;

/**
 * How long a deployment waits for `git`. Then the revision lacks its commit, or whether the tree
 * was clean.
 */
export const GIT_TIMEOUT_MS = 5_000;

/** How long Git may take to list a folder. Then the folder counts as one outside a repository. */
export const GIT_LISTING_TIMEOUT_MS = 30_000;

/** The most output that is read from `git`. It suffices for the names of a bundle's files. */
export const GIT_OUTPUT_BYTES_MAX: number = 64 * 1024 ** 2;

/** How long a deployment first waits for a registry to name the digest of an image. */
export const REGISTRY_TIMEOUT_MS = 5_000;

/** The pauses after which a registry is asked again, and how long all attempts may take. */
export const REGISTRY_PAUSES_MS: readonly number[] = [1_000, 2_000, 4_000, 8_000, 15_000];
export const REGISTRY_OUTAGE_MS_MAX = 60_000;

/** The maximum length of a revision message, in characters. A longer one is truncated. */
export const MESSAGE_CHARACTERS_MAX = 200;

/** Images and folders that a deployment builds and uploads at the same time. */
export const CONCURRENT_SOURCES_MAX = 4;

/** The most files that one notice about a folder names. */
export const NOTICE_PATHS_MAX = 20;

/** How many bytes at the start of a file a deployment reads to recognize a secret. */
export const SECRET_SEARCH_BYTES_MAX = 8_192;

/** A shorter value of a variable is part of other texts by chance, and does not count as secret. */
export const SECRET_VALUE_CHARS_MIN = 6;

/** The least size of a secret file that is recognized as a part of a larger file in an image. */
export const SECRET_PART_BYTES_MIN = 24;

/**
 * How often a deployment tries to remove what a build has left on a manager, and the pause between
 * the attempts. An Engine releases it shortly after the build has ended.
 */
export const LEFTOVER_ATTEMPTS_MAX = 20;
export const LEFTOVER_RETRY_MS = 250;

/**
 * The most paths in a user's record of secret files. A full record forgets deleted files, and then
 * the oldest.
 */
export const SECRET_FILES_RECORDED_MAX = 2_000;

/**
 * The maximum number of images and bundles from which one upload reuses unchanged chunks. Managers
 * refuse more.
 */
export const UPLOAD_BASES_MAX = 16;

/** Characters at the end of a build's output that are reported if it fails. */
export const BUILD_OUTPUT_CHARS_MAX = 16_384;

/**
 * Minimum unchanged bytes of an image for which a deployment has the Engine push only the new
 * layers, instead of exporting all with `docker save`.
 */
export const PUSH_FROM_BYTES = 8_000_000;

/** The maximum number of digests cached between runs. The least recently used are evicted. */
export const DIGEST_CACHE_ENTRIES_MAX = 2_000;

/** Timeout for each progress read. After it, the client tries another manager. */
export const DEPLOY_READ_TIMEOUT_MS = 10_000;

/** How long a deployment waits for a leader or a manager, and how often it tries. */
export const DEPLOY_OUTAGE_MS_MAX = 60_000;
export const DEPLOY_RETRY_MS = 500;

/** The maximum file count and size of one bundle. Nodes refuse a larger one. */
export const BUNDLE_FILES_MAX = 500_000;
export const BUNDLE_BYTES_MAX: number = 4 * 1024 ** 3;
