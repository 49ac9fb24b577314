// Finds each `x-standby` of a project, and the services that get its labels.
import { resolve } from "node:path";
import type { ComposeModel, Project, Volume } from "../model/project.ts";
import type { Mount, Service } from "../model/service.ts";
import { suggest } from "../shapes/suggest.ts";
import { choiceText } from "./folders/choices.ts";
import type { ProjectFolders } from "./folders/folders.ts";
import { displayPath } from "./folders/paths.ts";
import type { Diagnostics } from "./diagnostics.ts";
import {
  asksForStandby,
  readStandby,
  STANDBY_KEY as KEY,
  STANDBY_LABEL,
  type StandbyLabels,
  stricterOf,
} from "./standby-settings.ts";

const PIN_LABEL = "waggle.pin-volumes";

interface Scope {
  readonly project: Project;
  readonly folders: ProjectFolders;
  readonly root: Diagnostics;
}

/** A service that mounts the data, and the reason if it does not pin that data. */
interface DataConsumer {
  readonly key: string;
  readonly obstacle: string | undefined;
}

/** A YAML mapping in which `x-standby` may appear. */
interface StandbyTarget {
  readonly part: object;
  readonly report: Diagnostics;
  readonly users: () => readonly DataConsumer[];
}

/**
 * The labels of standby copies, by the key of each service. Reports each `x-standby` that would
 * have no effect.
 */
export function standbyLabelsOf(
  project: Project,
  folders: ProjectFolders,
  root: Diagnostics,
): Map<string, StandbyLabels> {
  const { model } = project;
  const scope = { project, folders, root };
  const targets = [...volumeTargets(scope), ...folderTargets(scope), ...serviceTargets(scope)];
  reportMistakes(model, targets, root);
  const labels = new Map<string, StandbyLabels>();
  for (const target of targets) {
    const report = target.report.at(KEY);
    const wanted = KEY in target.part ? readStandby(target.part[KEY], report) : undefined;
    if (wanted === undefined) continue;
    const users = target.users();
    const pinned = users.filter(({ obstacle }) => obstacle === undefined);
    if (pinned.length === 0) {
      report.refuse(
        `only a pinned volume can have a standby copy, but ${users[0]?.obstacle ?? "no service mounts this as a volume"}`,
      );
    }
    for (const { key } of pinned) {
      labels.set(key, stricterOf(labels.get(key) ?? {}, wanted));
      if (Object.keys(model.services[key]?.deploy?.labels ?? {}).some((each) => each in wanted)) {
        report.refuse(`${key} also has labels ${STANDBY_LABEL}*. Keep one of the two`);
      }
    }
  }
  return labels;
}

/**
 * Refuses misplaced or misspelled keys. Compose ignores unknown keys that start with `x-`, so a
 * mistake would leave the data without a copy.
 */
function reportMistakes(
  model: ComposeModel,
  targets: readonly StandbyTarget[],
  root: Diagnostics,
): void {
  // At the top level, the key may hold an anchor.
  if (KEY in model && asksForStandby(model[KEY]) && !targets.some(({ part }) => KEY in part)) {
    root
      .at(KEY)
      .refuse(
        "has no effect here. Write it in a volume, a service, a mount, or an entry of `x-folders`. If it only holds an anchor, rename it",
      );
  }
  for (const { part, report } of targets) {
    for (const [key, value] of Object.entries(part)) {
      if (
        key !== KEY &&
        key.startsWith("x-") &&
        suggest(key, [KEY]) !== "" &&
        asksForStandby(value)
      ) {
        report.at(key).refuse(`has no effect. For a standby copy, write \`${KEY}\``);
      }
    }
  }
}

function volumeTargets({ project: { model }, root }: Scope): StandbyTarget[] {
  return Object.entries(model.volumes ?? {}).map(([name, volume]) => ({
    part: volume,
    report: root.at("volumes", name),
    users: () =>
      Object.entries(model.services).flatMap(([key, { volumes = [] }]) =>
        volumes
          .filter(({ type, source }) => type === "volume" && source === name)
          .map((mount) => volumeConsumer(model, key, mount)),
      ),
  }));
}

function folderTargets({ project, folders, root }: Scope): StandbyTarget[] {
  const volumeOf = (path: string): string | undefined => {
    const place = folders.storageOf(path);
    return place.kind === "volume" ? place.volume.name : undefined;
  };
  const usersOf = (name: string | undefined): DataConsumer[] =>
    folders.uses
      .filter(({ path }) => name !== undefined && volumeOf(path) === name)
      .map(({ key }) => serviceConsumer(project.model, key));
  return Object.entries<unknown>({ ...(project.model["x-folders"] as object | undefined) }).flatMap(
    ([text, part]) => {
      if (typeof part !== "object" || part === null) return [];
      const users = (): DataConsumer[] => usersOf(volumeOf(resolve(project.directory, text)));
      return { part, report: root.at("x-folders", text), users };
    },
  );
}

/**
 * Yields the mappings within services that may have `x-standby`. On the service itself, it covers
 * all its volumes, including those of its image.
 */
function* serviceTargets(scope: Scope): Generator<StandbyTarget> {
  const { model } = scope.project;
  for (const [key, service] of Object.entries(model.services)) {
    const report = scope.root.at("services", key);
    const users = (): DataConsumer[] => [serviceConsumer(model, key)];
    yield { part: service, report, users };
    yield { part: service.deploy ?? {}, report: report.at("deploy"), users };
    for (const [index, mount] of (service.volumes ?? []).entries()) {
      if (isInherited(model, service, mount)) continue;
      const at = report.at("volumes", index);
      const ofMount = (): DataConsumer[] => [mountConsumer(scope, key, mount)];
      yield { part: mount, report: at, users: ofMount };
      for (const options of ["volume", "bind", "tmpfs"] as const) {
        yield { part: mount[options] ?? {}, report: at.at(options), users: ofMount };
      }
    }
  }
}

/**
 * Whether the service has the mount by `volumes_from`. The service that has written it asks for the
 * copy.
 */
function isInherited(model: ComposeModel, service: Service, mount: Mount): boolean {
  return (service.volumes_from ?? [])
    .flatMap((text) => model.services[text.split(":")[0] ?? ""]?.volumes ?? [])
    .some(({ target, source }) => target === mount.target && source === mount.source);
}

function mountConsumer({ project, folders }: Scope, key: string, mount: Mount): DataConsumer {
  const { type, source = "" } = mount;
  if (type === "volume") return volumeConsumer(project.model, key, mount);
  if (type !== "bind") return { key, obstacle: `this mount has the type ${type}` };
  if (!folders.uses.some((use) => use.mount === mount)) {
    return { key, obstacle: `${source} is a path of the host. Put its data into a volume` };
  }
  if (folders.storageOf(source).kind === "files") {
    const shown = displayPath(project, source);
    const advice = `If it holds data, write ${choiceText(project, shown, "volume")}`;
    return { key, obstacle: `${shown} is sent as read-only files. ${advice}` };
  }
  return serviceConsumer(project.model, key);
}

function volumeConsumer(model: ComposeModel, key: string, mount: Mount): DataConsumer {
  const volume: Partial<Volume> = model.volumes?.[mount.source ?? ""] ?? {};
  const labels = { ...volume.labels, ...mount.volume?.labels };
  if ((volume.driver ?? "local") !== "local") {
    return { key, obstacle: `the driver ${volume.driver} has its data` };
  }
  if (volume.driver_opts?.["type"] !== undefined) {
    return { key, obstacle: "`driver_opts` mounts other storage" };
  }
  if (labels[PIN_LABEL] === "false") {
    return { key, obstacle: `it has the label ${PIN_LABEL}=false` };
  }
  return serviceConsumer(model, key);
}

function serviceConsumer(model: ComposeModel, key: string): DataConsumer {
  const { deploy, image } = model.services[key] ?? {};
  if (image === "process") return { key, obstacle: `${key} is a process, and has no volumes` };
  if (deploy?.labels?.[PIN_LABEL] === "false") {
    return { key, obstacle: `${key} has the label ${PIN_LABEL}=false` };
  }
  const isGlobal = deploy?.mode?.startsWith("global") === true;
  return {
    key,
    obstacle: isGlobal ? `${key} is global, so each node has its own data` : undefined,
  };
}
