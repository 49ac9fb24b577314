export { serviceName } from "./text.ts";
export { translateProject } from "./translate.ts";
export type {
  DeployedResources,
  /** @deprecated Use `DeployedResources`. */
  DeployedResources as Deployed,
  FolderVolume,
  Source,
  Translation,
} from "./translation.ts";
