// Sender and manager find common pieces only if they split at the same boundaries, so the piece
// sizes must not change.

/** The shortest piece within a file. The average piece is twice as long. */
export const PIECE_BYTES_MIN: number = 8 * 1024;

/** The longest piece. */
export const PIECE_BYTES_MAX: number = 64 * 1024;

/**
 * Pieces that a manager lists, and that a sender remembers. They cover about 200,000 files, or
 * 8 GB.
 */
export const INDEX_PIECES_MAX = 500_000;

/**
 * Bytes of a blob after which a block of its delta ends. A manager unpacks a block in about 5 ms.
 */
export const BLOCK_BYTES: number = 1024 * 1024;

/** Bytes of a block that a receiver accepts, before and after it is unpacked. */
export const BLOCK_BYTES_MAX: number = 2 * BLOCK_BYTES;

/** Bytes that are unpacked into one buffer. */
export const OUTPUT_CHUNK_BYTES: number = 256 * 1024;

/** Bytes after which a sender re-evaluates its compression level. */
export const LINK_SAMPLE_BYTES: number = 2 * 1024 * 1024;

/**
 * Compression stays on only if it reduces the transfer time per byte to at most this fraction of
 * the uncompressed time.
 */
export const COMPRESSED_TIME_SHARE_MAX = 0.75;

/** Bytes that a sender leaves uncompressed when compression has not helped. */
export const PLAIN_SAMPLE_BYTES: number = 4 * LINK_SAMPLE_BYTES;

/**
 * A link is slow if a sender waits this long for it to take these first bytes of a gzip stream.
 * Buffers take up to half of them, so the limit is at 40 to 80 Mbit/s.
 */
export const LINK_TRIAL_MS = 600;

/** See {@link LINK_TRIAL_MS}. */
export const LINK_TRIAL_BYTES: number = 6 * 1024 * 1024;
