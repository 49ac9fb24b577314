import type { ManagerPeer, TaskStatus } from "@waggle/swarm-state";

/** A manager accepted the session. */
export interface SessionOpenedEvent {
  readonly type: "session:opened";
  readonly manager: ManagerPeer;
  readonly sessionId: string;
}

/** A session ended, or could not be opened. The agent connects to another manager by itself. */
export interface SessionLostEvent {
  readonly type: "session:lost";
  readonly manager: ManagerPeer;
  /** Whether the session had been accepted. */
  readonly opened: boolean;
  readonly reason: string;
}

/**
 * A manager refused the session. `fatal`: the node is unknown or was removed. The agent then stops
 * its tasks, and retries only at the longest interval.
 */
export interface SessionRefusedEvent {
  readonly type: "session:refused";
  readonly manager: ManagerPeer;
  readonly fatal: boolean;
  readonly reason: string;
}

/** The leader has stored that this node restarts, and waits for it. */
export interface RestartRecordedEvent {
  readonly type: "restart:recorded";
}

/** The list of known managers changed. */
export interface ManagersChangedEvent {
  readonly type: "managers:changed";
  readonly managers: readonly ManagerPeer[];
}

/** The agent is isolated: it has not heard from a manager with a quorum for ten seconds. */
export interface ManagersLostEvent {
  readonly type: "managers:lost";
  /** The time of the last contact, in Unix milliseconds. */
  readonly sinceMs: number;
}

/** The agent is no longer isolated. */
export interface ManagersReturnedEvent {
  readonly type: "managers:returned";
  /** The `sinceMs` of the preceding `managers:lost` event. */
  readonly sinceMs: number;
}

/** The state, message or error of a task changed. */
export interface TaskStatusEvent {
  readonly type: "task:status";
  readonly taskId: string;
  readonly status: TaskStatus;
}

/**
 * A task whose state is still `running` must get no traffic, because it is ending. `isServing`: it
 * continues after all.
 */
export interface TaskServingEvent {
  readonly type: "task:serving";
  readonly taskId: string;
  readonly isServing: boolean;
}

/** The task and all of its data were removed from the node. */
export interface TaskRemovedEvent {
  readonly type: "task:removed";
  readonly taskId: string;
}

/** All events of an agent. */
export type AgentEvent =
  | SessionOpenedEvent
  | SessionLostEvent
  | SessionRefusedEvent
  | RestartRecordedEvent
  | ManagersChangedEvent
  | ManagersLostEvent
  | ManagersReturnedEvent
  | TaskStatusEvent
  | TaskServingEvent
  | TaskRemovedEvent;

/** Called for each event, in order. Must not block. Errors are logged and otherwise ignored. */
export type AgentListener = (event: AgentEvent) => void;

/** Receives the agent's log messages. */
export interface AgentLogger {
  info(message: string, fields?: Readonly<Record<string, unknown>>): void;
  warn(message: string, fields?: Readonly<Record<string, unknown>>): void;
}

/** The default logger. */
export const silentLogger: AgentLogger = { info: () => undefined, warn: () => undefined };
