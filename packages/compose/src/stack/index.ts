export { serviceName } from "./text.ts";
export { translateProject } from "./translate.ts";
export type {
  DeployedResources,
  FolderVolume,
  Source,
  Translation,
  VolumesFrom,
} from "./translation.ts";
