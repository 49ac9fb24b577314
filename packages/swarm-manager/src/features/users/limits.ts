/** Users of a swarm. More are refused. */
export const USERS_MAX = 1_000;

/** Keys of one user. Then invitations are refused, unless they revoke the keys. */
export const USER_KEYS_MAX = 16;

/** Stacks of one user. More are refused. */
export const USER_STACKS_MAX = 200;

/** Longest validity of an invitation: 30 days. Longer ones are refused. */
export const INVITATION_VALIDITY_MS_MAX: number = 30 * 86_400_000;

/**
 * Stacks for which a user has the time of the grant. In further stacks of a pattern, services that
 * got no task since the grant lose their logs for that user when they are removed.
 */
export const GRANT_TIMES_MAX = 1_000;
