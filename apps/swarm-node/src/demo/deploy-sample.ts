import { statSync } from "node:fs";
import { dirname } from "node:path";
import type { Client } from "@waggle/client";
import { loadProject } from "@waggle/compose";
import { isRoot } from "@waggle/node/host";
import { deployProject, translate } from "../../../../packages/deploy/src/deploy-project.ts";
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
  const io = { out: () => undefined, err: () => undefined, env, signal };
  const files = ["compose.yaml", "compose.route.yaml"];
  const project = await translate(
    client,
    await loadProject({ directory: sampleProject(), files, env }),
    io,
  );
  await deployProject(client, project, {}, { yes: true, detach: true, io });
}

function isOpenToAll(path: string): boolean {
  return (statSync(path).mode & 0o001) !== 0 && (path === "/" || isOpenToAll(dirname(path)));
}
