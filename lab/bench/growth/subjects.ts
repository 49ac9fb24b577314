import { composeFile } from "./compose.ts";
import type { Subject } from "./subject.ts";

export const subjects: readonly Subject[] = [composeFile];
