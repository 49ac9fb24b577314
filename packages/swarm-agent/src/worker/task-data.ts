import { posix } from "node:path";
import type { Mount, Task } from "@waggle/swarm-state";
import { expanderOf, type TemplateNode } from "../internal/templates.ts";

/** Data that outlive a task: `volume NAME`, with its subpath if it has one, or a path of the host. */
export type Place = string;

/** Tasks mount these to reach the system, not to keep data. */
const SYSTEM_PATH =
  /^\/(?:(?:proc|sys|dev|run|var\/run|lib\/modules|var\/lib\/docker)(?:\/.*)?|etc(?:\/(?:localtime|timezone|hosts|resolv\.conf))?|tmp|var|var\/log|.*\.sock(?:et)?|)$/;

/** The data that the task writes to. @throws ExecutorError `spec-unsupported`. */
export function dataOf(task: Task, node: () => TemplateNode): readonly Place[] {
  const expand = (text: string): string =>
    text.includes("{{") ? expanderOf(task, node())(text) : text;
  return (task.spec.container.mounts ?? []).flatMap((mount) => placesOf(mount, expand));
}

/** The data that can be written through the mount. */
export function placesOf(
  { type, source, readOnly, volume }: Omit<Mount, "target">,
  expand: (text: string) => string = (text) => text,
): readonly Place[] {
  if (readOnly || source === "") return [];
  if (type === "bind") return hostPlaces(expand(source));
  if (type !== "volume") return [];
  const { o = "", device = "" } = volume?.driver?.options ?? {};
  return [
    `volume ${posix.join(expand(source), volume?.subpath ?? "", ".")}`,
    // With these options, a volume is another name for a folder of the host.
    ...(/\br?bind\b/.test(o) ? hostPlaces(expand(device)) : []),
  ];
}

function hostPlaces(source: string): readonly Place[] {
  const path = posix.resolve("/", source);
  return SYSTEM_PATH.test(path) ? [] : [path];
}

/** The first of `own` that is one of `others`, contains one, or is inside of one. */
export function sharedPlace(own: readonly Place[], others: readonly Place[]): Place | undefined {
  const contains = (outer: Place, inner: Place): boolean => `${inner}/`.startsWith(`${outer}/`);
  return own.find((a) => others.some((b) => contains(a, b) || contains(b, a)));
}
