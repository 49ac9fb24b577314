/** Time for a machine of a context to answer before the next one is tried as well. */
export const MACHINE_HEAD_START_MS = 1_500;

/** Time without activity after which a command switches to another manager, if one responds. */
export const MACHINE_SILENCE_MS = 4_000;

/** Time without activity after which a connection to a context's machine is closed. */
export const SSH_TIMEOUT_MS = 20_000;

/** Managers stored in a user's context. The least recently reported ones are dropped. */
export const CONTEXT_MANAGERS_MAX = 16;

/** How long a shared ssh connection stays open after its last use. */
export const SSH_PERSIST_SECONDS = 60;

/**
 * Connections of a command that start at the same time. sshd refuses more than ten logins at once.
 */
export const SSH_DIALS_AT_ONCE = 4;

/** Trailing characters of ssh's output that are kept for error messages. */
export const SSH_MESSAGE_CHARS_MAX = 4_096;
