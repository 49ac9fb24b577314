/**
 * Client sessions for a Raft group: a command that is proposed again after an unknown outcome is
 * applied once.
 * @packageDocumentation
 */
export { openSession, plainEntry } from "./client.ts";
export { isRaftSessionError, RaftSessionError, type RaftSessionErrorCode } from "./errors.ts";
export { RESULTS_PER_SESSION_MAX_DEFAULT, SESSIONS_MAX_DEFAULT } from "./limits.ts";
export { type SessionOptions, withSessions } from "./with-sessions.ts";

export type { Proposer, Session, SessionCommand } from "./client.ts";
