export { serviceName } from "./text.ts";
export { translateProject } from "./translate.ts";
export type {
  DeployedResources,
  FolderVolume,
  GitFiles,
  Source,
  TranslateOptions,
  Translation,
  VolumesFrom,
} from "./translation.ts";
