// Advice on how a path becomes files or a volume. Each must lead to a project that deploys, without
// the opposite advice.
import type { Stats } from "node:fs";
import type { ServiceContext } from "../context.ts";
import { FILE_BYTES_END } from "../limits.ts";
import { choiceText } from "./choices.ts";
import { displayPath } from "./paths.ts";

/** What to do if a service writes to a path that it gets as read-only files. */
export function howToWrite({ project, folders }: ServiceContext, path: string): string {
  const keys = [...new Set(folders.uses.filter((use) => use.path === path).map(({ key }) => key))];
  const users = keys.flatMap((key) => project.model.services[key] ?? []);
  // Processes have no volumes, and those of global services cannot be filled.
  if (
    users.some(({ image, deploy }) => image === "process" || deploy?.mode?.startsWith("global"))
  ) {
    return "If the service writes to it, mount an absolute path of the nodes";
  }
  const choice = choiceText(project, displayPath(project, path), "volume");
  const tasks = users.reduce((sum, { deploy, scale }) => sum + (deploy?.replicas ?? scale ?? 1), 0);
  if (tasks <= 1) return `If the service writes to it, write ${choice}`;
  // The managers warn of a cluster whose members share a volume.
  const isSeries =
    new Set(keys.map((key) => key.replace(/[_-]?\d+|[_-][a-z]$/g, ""))).size < keys.length;
  const mayBeCluster = users.some(({ "x-cluster": name, volumes = [] }) =>
    name === undefined
      ? isSeries ||
        volumes.some(({ source = "" }) =>
          project.model.volumes?.[source]?.name.includes(".Task.Slot"),
        )
      : name !== false,
  );
  return mayBeCluster
    ? "If a task must change it, mount it at another path with `:ro`, and copy it when the task starts"
    : `If a task writes to it, and all ${tasks} tasks may run on one node, write ${choice}`;
}

/**
 * Advice on how a path that is a volume becomes files. Empty for a file that may be too large for
 * that.
 */
export function howToSend(
  { project }: ServiceContext,
  shown: string,
  stats: Stats | undefined,
): string {
  if (stats?.isFile() === true && stats.size >= FILE_BYTES_END.secret) return "";
  const create = stats === undefined ? "create it, and " : "";
  return `. To send its files with each deployment instead, ${create}write ${choiceText(project, shown, "files")}`;
}
