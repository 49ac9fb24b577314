import { posix } from "node:path";
import { dataPathOf, type Mount, pathsOverlap, type Task } from "@waggle/swarm-state";
import { expanderOf, type TemplateNode } from "../internal/templates.ts";

/** Data that outlive a task: `volume NAME`, with its subpath if it has one, or a path of the host. */
export type Place = string;

/** The data that the task writes to. @throws ExecutorError `spec-unsupported`. */
export function dataOf(task: Task, node: () => TemplateNode): readonly Place[] {
  const expand = (text: string): string =>
    text.includes("{{") ? expanderOf(task, node())(text) : text;
  const kept = task.keptVolumes === undefined ? [] : (task.status.volumes ?? task.keptVolumes);
  return [
    ...(task.spec.container.mounts ?? []).flatMap((mount) => placesOf(mount, expand)),
    ...kept.map(({ name }) => `volume ${name}`),
  ];
}

/** The data that can be written through the mount. */
export function placesOf(
  mount: Omit<Mount, "target">,
  expand: (text: string) => string = (text) => text,
): readonly Place[] {
  const { type, readOnly, volume } = mount;
  if (readOnly || mount.source === "" || (type !== "bind" && type !== "volume")) return [];
  const source = expand(mount.source);
  const path = dataPathOf({ ...mount, source });
  return [
    ...(type === "volume" ? [`volume ${posix.join(source, volume?.subpath ?? "", ".")}`] : []),
    ...(path === undefined ? [] : [posix.resolve(expand(path))]),
  ];
}

/** The first of `own` that is one of `others`, contains one, or is inside of one. */
export function sharedPlace(own: readonly Place[], others: readonly Place[]): Place | undefined {
  return own.find((one) => others.some((other) => pathsOverlap(one, other)));
}
