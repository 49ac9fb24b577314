import { posix } from "node:path";
import type { StackPlanJson } from "@waggle/client";
import type { Project } from "@waggle/compose";
import type { Deployment } from "../deployment.ts";
import { scanFolder } from "./folder-scan.ts";

/**
 * How many entries are scanned to tell whether a folder contains more than Git placeholder files.
 */
const SCANNED_ENTRIES_MAX = 4;

/**
 * Chooses those missing paths of the plan that the nodes create, as Compose does. Reports the
 * others.
 */
export async function chooseNewPaths(
  { emit, signal }: Deployment,
  { model }: Project,
  { NewPaths: paths = [], Data: data = [] }: StackPlanJson,
): Promise<string[]> {
  const required = Object.values({ ...model.services, ...model.jobs })
    .flatMap(({ volumes = [] }) => volumes)
    .filter(({ bind }) => bind?.create_host_path === false)
    .map(({ source = "" }) => posix.resolve("/", source));
  const chosen: string[] = [];
  for (const path of paths) {
    const notify = (message: string): void => emit({ type: "notice", subject: path, message });
    if (required.includes(path)) {
      notify("a node lacks this path, and `create_host_path` is false. Create it on the nodes");
    } else if ((await scanFolder(path, signal, SCANNED_ENTRIES_MAX))?.hasFiles === true) {
      notify(
        "only this machine has files there, so no node creates an empty folder. Copy the files to a node, or mount them by a relative path",
      );
    } else {
      chosen.push(path);
      // The plan shows the others with their node.
      if (!data.some(({ Name }) => Name === path)) {
        notify("no node has files there, so tasks get an empty folder");
      }
    }
  }
  return chosen;
}
