/** The size of one file, in bytes. */
export const FILE_BYTES_MAX: number = 4 * 2 ** 20;

/** How often a project may read or include a file. */
export const FILES_MAX = 2000;

/** How deeply values, references to variables and chains of `extends` may be nested. */
export const DEPTH_MAX = 100;

/** The work for a project, in values. Each use of an alias, `extends` or `include` counts again, and so does each merge. */
export const VALUES_MAX = 1_000_000;

/** A long text counts as one more value for each this many characters. */
export const CHARACTERS_PER_VALUE = 32;

/** How many characters of a file may be parsed again, to accept what Compose accepts beyond YAML. */
export const REPARSED_CHARACTERS_MAX: number = 2 * 2 ** 20;

/** The notices of a project. Further ones are dropped. */
export const NOTICES_MAX = 1000;
