import { type Mount, type Task, type View, volumeNamed } from "@waggle/swarm-state";
import { dataPathOf, hostPathsOf, STACK_LABEL } from "@waggle/swarm-state/internal";
import { findStack } from "./stack-members.ts";

/**
 * The path behind a bind mount, if a node may create it. Paths of the system, sockets and templates
 * do not count.
 */
export function creatablePathOf(mount: Mount): string | undefined {
  if (mount.type !== "bind" || mount.source.includes("{{")) return undefined;
  return dataPathOf({ ...mount, readOnly: false });
}

/**
 * The value of `Task.newPaths`. A deployment names the paths at which no node had files. After its
 * end, that stays true only for a first replica that has never run, such as a scheduled job. Any
 * other task could hide the files of another node.
 */
export function newPathsOf(view: View, task: Task): string[] | undefined {
  const { mounts } = task.spec.container;
  const stack = task.service.labels[STACK_LABEL];
  if (mounts === undefined || stack === undefined) return undefined;
  const { newPaths, state } = findStack(view, stack)?.deployment ?? {};
  if (newPaths === undefined) return undefined;
  const unused = hostPathsOf(task)
    .filter(
      ({ name, replica }) => replica.slot === 1 && volumeNamed(view, name)?.isCreated === false,
    )
    .map(({ path }) => path);
  const allowed = newPaths.filter((path) => state === "deploying" || unused.includes(path));
  const sources = mounts
    .filter((mount) => allowed.includes(creatablePathOf(mount) ?? ""))
    .map(({ source }) => source);
  return sources.length === 0 ? undefined : sources;
}
