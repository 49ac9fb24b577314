import { mkdir, symlink } from "node:fs/promises";
import { join } from "node:path";
import { findProgram } from "./find-program.ts";

/**
 * Gives `docker buildx` to the commands that use this new configuration folder, if the PATH has
 * `docker-buildx`. The Docker command line does not look for its plugins in the PATH.
 */
export async function provideBuildx(dockerConfig: string): Promise<void> {
  const program = findProgram("docker-buildx");
  if (program === undefined) return;
  const plugins = join(dockerConfig, "cli-plugins");
  await mkdir(plugins, { recursive: true });
  await symlink(program, join(plugins, "docker-buildx"));
}
