import { readdir } from "node:fs/promises";
import { resolve } from "node:path";
import { type Finding, isRoot } from "@waggle/node/internal";
import { engineSeesPath } from "@waggle/swarm-agent/internal";
import { reportOn } from "./report.ts";

/**
 * Asks the Engine whether it sees the data directory. If either cannot be used, other findings
 * report that.
 */
export async function checkEngineView(
  socket: string | undefined,
  dataDirectory: string,
): Promise<Finding[]> {
  // Test an entry inside the data directory, because a confined Engine may have an empty directory
  // at the same path.
  const entries = await readdir(dataDirectory, { withFileTypes: true }).catch(() => []);
  const entry = entries.find((each) => !each.isSymbolicLink());
  if (socket === undefined || entry === undefined) return [];
  if (await engineSeesPath(socket, resolve(dataDirectory, entry.name)).catch(() => true)) return [];
  const effect = isRoot()
    ? "The node keeps the folders of projects in the Engine's own folder instead. But mounts of other paths of the machine may fail, or lose their data"
    : "Containers cannot mount the folders of projects";
  const message = `does not see ${dataDirectory}, as is usual for Ubuntu's snap. ${effect}`;
  const fix =
    "keep data in named volumes, or export your volumes and install Docker from a package such as docker.io";
  return [reportOn("engine-view", "Docker Engine").warning(message, fix)];
}
