import { resolvePath } from "../shapes/paths.ts";
import type { FileContext } from "../shapes/shape.ts";
import {
  childOf,
  type Mapping,
  mapValues,
  type Node,
  scalarOf,
  textOf,
  withChild,
} from "../tree.ts";

/** Sets the paths that depend on several keys, which are known only after merging. */
export function withDefaultPaths(root: Node, origin: FileContext): Node {
  const withContext = (service: Mapping): Node => {
    const build = childOf(service, "build");
    if (build?.kind !== "mapping" || build.entries.has("context")) return service;
    return withChild(
      service,
      "build",
      withChild(build, "context", scalarOf(origin.directory, build.place)),
    );
  };
  const withContexts = changeEach(changeEach(root, "services", withContext), "jobs", withContext);
  return changeEach(withContexts, "volumes", (volume) => {
    const options = childOf(volume, "driver_opts");
    const device = childOf(options, "device");
    const isBind = textOf(volume, "driver") === "local" && textOf(options, "o") === "bind";
    if (!isBind || options?.kind !== "mapping" || device?.kind !== "string") return volume;
    return withChild(
      volume,
      "driver_opts",
      withChild(options, "device", scalarOf(resolvePath(device.text, origin), device.place)),
    );
  });
}

function changeEach(root: Node, key: string, change: (entry: Mapping) => Node): Node {
  const section = childOf(root, key);
  if (root.kind !== "mapping" || section?.kind !== "mapping") return root;
  return withChild(
    root,
    key,
    mapValues(section, (entry) => (entry.kind === "mapping" ? change(entry) : entry)),
  );
}
