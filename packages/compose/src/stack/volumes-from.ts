import type { ComposeModel, Project } from "../model/project.ts";
import type { Mount } from "../model/service.ts";
import type { Path } from "../tree.ts";
import type { ServiceContext } from "./context.ts";
import type { Diagnostics } from "./diagnostics.ts";
import { serviceName, sortedEntries } from "./text.ts";
import type { VolumesFrom } from "./translation.ts";

/** A mount of a service, with the place of the model that it was written in. */
interface LocatedMount {
  readonly mount: Mount;
  readonly path: Path;
}

/**
 * The project in which the `volumes` of each service end with those that it gets by `volumes_from`.
 */
export function withInheritedMounts(project: Project): Project {
  const found = new Map<string, LocatedMount[]>();
  // The recursion terminates, because the loader rejects dependency cycles.
  const mountsOf = (key: string): LocatedMount[] => {
    if (found.has(key)) return found.get(key) ?? [];
    const { volumes = [], volumes_from: sources = [] } = project.model.services[key] ?? {};
    const all: LocatedMount[] = volumes.map((mount, at) => ({
      mount,
      path: ["services", key, "volumes", at],
    }));
    // For one target, the Engine takes the service's own mount, or else that of the last source.
    for (const [source = "", mode] of sources.map((text) => text.split(":")).reverse()) {
      for (const { mount, path } of source === "container" ? [] : mountsOf(source)) {
        if (all.some((other) => other.mount.target === mount.target)) continue;
        all.push({ mount: { ...mount, ...(mode === "ro" && { read_only: true }) }, path });
      }
    }
    found.set(key, all);
    return all;
  };
  const services = Object.entries(project.model.services).map(([key, service]) => {
    if (service.volumes_from === undefined) return [key, service] as const;
    return [key, { ...service, volumes: mountsOf(key).map(({ mount }) => mount) }] as const;
  });
  const original = (path: Path): Path => {
    const [section, key, field, at, ...rest] = path;
    const isMount = section === "services" && field === "volumes";
    const written = isMount ? found.get(String(key))?.[Number(at)] : undefined;
    return written === undefined ? path : [...written.path, ...rest];
  };
  return {
    ...project,
    model: { ...project.model, services: Object.fromEntries(services) },
    locate: (path) => project.locate(original(path)),
    wasRelative: (path) => project.wasRelative(original(path)),
  };
}

/** Lists the items of all `volumes_from`. */
export function volumesFromOf({ name, services }: ComposeModel, root: Diagnostics): VolumesFrom[] {
  return sortedEntries(services).flatMap(([key, { volumes_from: items = [] }]) =>
    items.map((item, index) => ({
      service: serviceName(name, key),
      from: serviceName(name, item.replace(/:.*/, "")),
      describe: (text: string) => root.at("services", key, "volumes_from", index).describe(text),
    })),
  );
}

/**
 * Reports what `volumes_from` cannot share. An anonymous volume, or a `VOLUME` of an image, belongs
 * to one replica.
 */
export function checkVolumesFrom({ project, service, report }: ServiceContext): void {
  for (const [index, text] of (service.volumes_from ?? []).entries()) {
    const at = report.at("volumes_from", index);
    const [key = ""] = text.split(":");
    const { volumes = [] } = project.model.services[key] ?? {};
    const anonymous = volumes.find(({ type, source }) => type === "volume" && source === undefined);
    if (text.startsWith("container:")) {
      at.refuse("cannot name a container. Mount its volumes by their names, as external volumes");
    } else if (anonymous !== undefined) {
      at.refuse(`cannot share the anonymous volume ${anonymous.target} of ${key}. Give it a name`);
    } else if (volumes.length === 0) {
      at.refuse(`cannot share the volumes of an image. Mount named volumes in ${key}`);
    }
  }
}
