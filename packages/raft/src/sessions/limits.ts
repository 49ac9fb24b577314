/**
 * Default for the number of open sessions, 4 096. A further one ends the least recently used one.
 */
export const SESSIONS_MAX_DEFAULT = 4_096;

/**
 * Default for the number of results per session, 256: commands whose response the client has not
 * confirmed. A further command is refused with `session-full` and changes nothing.
 */
export const RESULTS_PER_SESSION_MAX_DEFAULT = 256;
