export { serviceName } from "./text.ts";
export { translateProject } from "./translate.ts";
export type { DeployedResources, FolderVolume, Source, Translation } from "./translation.ts";
