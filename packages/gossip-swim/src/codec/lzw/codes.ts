/*
 * LZW as in GIF, least significant bit first, with bytes as literals. Codes 0 to 255 are the bytes
 * themselves. Both sides assign further codes to the same strings in the same order, and use one
 * more bit as soon as a code needs it.
 */

/** Clears the table of strings. */
export const clearCode = 256;
/** Ends the data; following bytes are ignored. */
export const endCode = 257;
/** Initial number of bits per code. */
export const codeBitsMin = 9;
/** Maximum number of bits per code. */
export const codeBitsMax = 12;
