/** Variables of one stack. More are refused. */
export const VARIABLES_MAX = 1_000;

/** Characters of the name of a variable. More are refused. */
export const VARIABLE_NAME_MAX = 256;

/** Characters of the value of a variable. More are refused. */
export const VARIABLE_VALUE_MAX = 65_536;

/**
 * Characters of all names and values of one stack. More are refused: each change writes them all.
 */
export const VARIABLES_CHARACTERS_MAX = 200_000;
