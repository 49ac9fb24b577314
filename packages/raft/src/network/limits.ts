/** Unconfirmed addresses that are kept for one member. A further one replaces the last. */
export const CANDIDATE_ADDRESSES_MAX = 4;
