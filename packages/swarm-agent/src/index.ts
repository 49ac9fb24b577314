export { createAgent } from "./agent.ts";
export type { AgentClock } from "./clock.ts";
export { removeAgentMemory } from "./dependencies/memory-files.ts";
export { AgentError, ExecutorError, isAgentError, isExecutorError } from "./errors.ts";

export type { Agent, AgentStopOptions, AttachedClient } from "./agent-interface.ts";
export type { ResumeTasks } from "./isolation/restart-rules.ts";
export type { ArtifactSource } from "./artifacts.ts";
export type { NetworkUpdate } from "./dependencies/network-tracker.ts";
export type { SecretsOnDisk } from "./dependencies/secrets-on-disk.ts";
export type { AgentErrorCode, ExecutorErrorCode } from "./errors.ts";
export type {
  AgentEvent,
  AgentListener,
  AgentLogger,
  ManagersChangedEvent,
  ManagersLostEvent,
  ManagersReturnedEvent,
  SessionLostEvent,
  SessionOpenedEvent,
  SessionRefusedEvent,
  TaskRemovedEvent,
  TaskServingEvent,
  TaskStatusEvent,
} from "./events.ts";
export type {
  AttachOptions,
  Controller,
  Executor,
  ExecutorDescription,
  FileContents,
  LogLine,
  LogOptions,
  OpenLogFiles,
  RunningContainer,
  StepOptions,
  TaskContext,
  TaskExit,
  UsageReading,
} from "./executor.ts";
export type { AgentOptions } from "./options.ts";
export type { DialManager, SessionConnection } from "./session/session.ts";
export type { LocalPort, TaskRelay } from "./task-networks.ts";
export type { RecordFiles } from "./system/record-files.ts";
