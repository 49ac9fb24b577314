/** The size of one file, in bytes. */
export const FILE_BYTES_MAX: number = 4 * 2 ** 20;

/** The maximum number of file reads and includes per project. */
export const FILES_MAX = 2000;

/** How deeply values, references to variables and chains of `extends` may be nested. */
export const DEPTH_MAX = 100;

/**
 * The maximum number of values processed per project. Each use of an alias, `extends` or `include`
 * counts again, and so does each merge.
 */
export const VALUES_MAX = 1_000_000;

/** A long string counts as one extra value per this many characters. */
export const CHARACTERS_PER_VALUE = 32;

/**
 * How many characters of a file may be parsed again, to accept what Compose accepts beyond YAML.
 */
export const REPARSED_CHARACTERS_MAX: number = 2 * 2 ** 20;

/** The maximum number of notices per project. Further ones are dropped. */
export const NOTICES_MAX = 1000;

/** How many middlewares one router of Traefik may have, with those of its chains. */
export const MIDDLEWARES_MAX = 100;
