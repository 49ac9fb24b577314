/** How often a manager is asked for its state over TLS. `dial-stdio` reports as often. */
export const STATE_INTERVAL_MS = 1_000;

/** Time for a machine of a context to answer before the next one is tried as well. */
export const MACHINE_HEAD_START_MS = 1_500;

/** Time without a sign of life after which a command changes to another manager, if one answers. */
export const MACHINE_SILENCE_MS = 4_000;

/** Time without a sign of life after which a connection to a machine of a context is given up. */
export const SSH_TIMEOUT_MS = 20_000;

/** Managers that a user's context remembers. Those that were named longest ago are forgotten. */
export const CONTEXT_MANAGERS_MAX = 16;

/** How long a shared ssh connection stays open after its last use. */
export const SSH_PERSIST_SECONDS = 60;

/** Connections of a command that start at the same time. sshd refuses more than ten logins at once. */
export const SSH_DIALS_AT_ONCE = 4;

/** The last characters of the messages of ssh that are kept for errors. */
export const SSH_MESSAGE_CHARS_MAX = 4_096;

/** Time for a command on another machine, such as the start of its node. Progress of an upload restarts it. */
export const SSH_COMMAND_TIMEOUT_MS = 600_000;

/** Time for the question after each command which managers a context over ssh should have. */
export const FOLLOW_MANAGERS_TIMEOUT_MS = 2_000;
