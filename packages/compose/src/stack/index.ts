export type { Source, Translation } from "./translation.ts";
