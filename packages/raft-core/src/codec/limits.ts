/**
 * Entries in one message. An append of 1 MiB holds fewer, even when its entries are empty. Beyond:
 * CodecError `limit`. Stops a small message from using much memory.
 */
export const ENTRIES_PER_MESSAGE_MAX = 262_144;

/** Elements in a list of members or changes. Beyond: CodecError `limit`. */
export const LIST_ELEMENTS_MAX = 4_096;

/**
 * Bytes of a block that a message encoder fills: enough for many small messages or one large
 * append. A message larger than half a block gets its own buffer.
 */
export const ENCODER_BLOCK_BYTES = 65_536;

/**
 * Nesting depth of groups, which only unknown fields can contain. Beyond: CodecError `limit`.
 * Bounds the stack.
 */
export const GROUP_DEPTH_MAX = 100;
