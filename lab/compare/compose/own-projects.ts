import { readdir } from "node:fs/promises";
import { join } from "node:path";
import type { Project } from "./project.ts";

/** The projects in projects/. */
export async function ownProjects(): Promise<Project[]> {
  const parent = join(import.meta.dirname, "projects");
  return (await readdir(parent)).sort().map((name) => ({ name, folder: join(parent, name) }));
}
