export { serviceName } from "./text.ts";
export { translateProject } from "./translate.ts";
export type { Deployed, FolderVolume, Source, Translation } from "./translation.ts";
