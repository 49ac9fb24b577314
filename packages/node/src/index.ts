/**
 * A node of a swarm as a library.
 * @packageDocumentation
 */
export type { Clock } from "./base/clock.ts";
export type { LateEngine, NodeProgram } from "./base/setup.ts";
export type { DashboardSettings, UserSettings } from "./base/settings.ts";
export { NodeError, type NodeErrorCode } from "./base/errors.ts";
export type { Logger } from "./base/logger.ts";
export type { Platform } from "./base/platform.ts";
export { type NodeOptions, type RunningNode, startNode } from "./node.ts";
export { type EngineSearch, findEngine } from "./system/find-engine.ts";
export { systemPlatform } from "./system/platform.ts";
