import { posix } from "node:path";
import type { HazardJson, StackPlanJson } from "@waggle/client";
import type { Project } from "@waggle/compose";
import type { Deployment } from "../deployment.ts";
import { scanFolder } from "./folder-scan.ts";

/**
 * How many entries are scanned to tell whether a folder contains more than Git placeholder files.
 */
const SCANNED_ENTRIES_MAX = 4;

/**
 * Chooses those missing paths of the plan that the nodes create, as Compose does. Each of the
 * others is a hazard: the node would reject the new task, perhaps after the old one has stopped.
 */
export async function chooseNewPaths(
  { emit, signal }: Deployment,
  { model }: Project,
  { NewPaths: paths = [], Data: data = [] }: StackPlanJson,
): Promise<{ readonly created: string[]; readonly hazards: HazardJson[] }> {
  const required = Object.values({ ...model.services, ...model.jobs })
    .flatMap(({ volumes = [] }) => volumes)
    .filter(({ bind }) => bind?.create_host_path === false)
    .map(({ source = "" }) => posix.resolve("/", source));
  const created: string[] = [];
  const hazards: HazardJson[] = [];
  for (const path of paths) {
    const stop = (why: string): void => {
      const Message = `A node lacks ${path}, and would reject the tasks that mount it. ${why}.`;
      hazards.push({ Code: "missing-path", Message });
    };
    if (required.includes(path)) stop("`create_host_path` is false, so create it on the nodes");
    else if ((await scanFolder(path, signal, SCANNED_ENTRIES_MAX))?.hasFiles === true) {
      stop(
        "Only this machine has files there. Copy them to a node, or mount them by a relative path",
      );
    } else {
      created.push(path);
      // The plan shows the others with their node.
      if (!data.some(({ Name }) => Name === path)) {
        const message = "no node has files there, so tasks get an empty folder";
        emit({ type: "notice", subject: path, message });
      }
    }
  }
  return { created, hazards };
}
