export type { NodeContext } from "./base/context.ts";
export type { DashboardSettings } from "./base/dashboard-settings.ts";
export { NodeError, type NodeErrorCode } from "./base/errors.ts";
export { createLogger, type Logger, type LogLevel } from "./base/logger.ts";
export type { NodeProgram } from "./system/program.ts";
export { type NodeOptions, type RunningNode, startNode } from "./node.ts";
