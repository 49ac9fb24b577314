import { readdir } from "node:fs/promises";
import { resolve } from "node:path";
import { type Finding, isRoot } from "@waggle/node/internal";
import { engineSeesPath } from "@waggle/swarm-agent/internal";
import { messageOf } from "../../errors.ts";
import { reportOn } from "./report.ts";

/**
 * Asks the Engine whether it sees the data directory. If that cannot be read, the checks of the
 * identity and the disk report it.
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
  const { warning } = reportOn("engine-view", "Docker Engine");
  try {
    if (await engineSeesPath(socket, resolve(dataDirectory, entry.name))) return [];
  } catch (error) {
    const message = `could not be asked whether it sees ${dataDirectory} (${messageOf(error)})`;
    return [warning(message, "check that it runs, then run swarm-node doctor")];
  }
  const effect = isRoot()
    ? "The node keeps the folders of projects in the Engine's own folder instead. But mounts of other paths of the machine may fail, or lose their data"
    : "Containers cannot mount the folders of projects";
  const message = `does not see ${dataDirectory}, as is usual for Ubuntu's snap. ${effect}`;
  const fix =
    "keep data in named volumes, or export your volumes and install Docker from a package such as docker.io";
  return [warning(message, fix)];
}
