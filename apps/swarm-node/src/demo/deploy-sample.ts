import { statSync } from "node:fs";
import { dirname } from "node:path";
import type { Client } from "@waggle/client";
import { loadProject } from "@waggle/compose";
import { deployProject } from "@waggle/deploy";
import { isRoot } from "@waggle/node/host";
import { sampleProject } from "../own-files.ts";

/** The service of the sample that has the published port. */
export const SAMPLE_SERVICE = "visits_web";

/** Submits the sample project without any output: the demo's table shows its tasks. */
export async function deploySample(
  client: Client,
  port: number,
  signal: AbortSignal,
): Promise<void> {
  // The tasks of a root node run as `nobody`, who cannot start a Node in a closed home directory.
  const user = isRoot() && !isOpenToAll(process.execPath) ? "root" : "";
  const env = { WEB_PORT: String(port), RUN_AS: user };
  const files = ["compose.yaml", "compose.route.yaml"];
  const project = await loadProject({ directory: sampleProject(), files, env });
  await deployProject(client, project, { detach: true, env, signal });
}

function isOpenToAll(path: string): boolean {
  return (statSync(path).mode & 0o001) !== 0 && (path === "/" || isOpenToAll(dirname(path)));
}
