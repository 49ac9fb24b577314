export { translateProject } from "./translate.ts";
export type { Source, Translation } from "./translation.ts";
