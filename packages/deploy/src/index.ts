/**
 * Deploys a Compose project to a Waggle swarm, and reports the progress as events.
 * @packageDocumentation
 */
export { type DeployResult, rollBackStack } from "./apply.ts";
export { deployProject } from "./deploy-project.ts";
export { DeployError, type DeployErrorCode, isDeployError } from "./errors.ts";
export type { DeployEvent, FolderPlan, VolumeFill } from "./events.ts";
export type { ApplyOptions, DeployOptions, RollbackOptions } from "./options.ts";
export { shipService } from "./ship-service.ts";
