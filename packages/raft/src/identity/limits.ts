/** Bytes at the start of an entry that members compare to recognize a copied log, 4 KiB. */
export const ENTRY_CHECKSUM_BYTES_MAX = 4_096;
