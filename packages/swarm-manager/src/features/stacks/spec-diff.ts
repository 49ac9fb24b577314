import {
  DEFAULT_UPDATE_CONFIG,
  type HealthCheck,
  type Mount,
  type PortConfig,
  type Route,
  type ServiceMode,
  type StackService,
  type View,
} from "@waggle/swarm-state";
import {
  CREATE_SUBPATH_LABEL,
  EXTERNAL_VOLUME_LABEL,
  followsCompose,
  IMAGE_LABEL,
  isRouteLabel,
  portRanges,
  portSpan,
  readRouteLabels,
  storedImageDigest,
} from "@waggle/swarm-state/internal";
import { deepEqual } from "../../internal/deep-equal.ts";
import { lacksOwnUser, sharedUserOf } from "../../rules/own-users.ts";
import { fieldChanges, fieldName } from "./field-changes.ts";
import { composeLabelChanges, isComposeLabel } from "./label-changes.ts";
import { movedTag } from "./moved-tags.ts";
import { filesOf, valueChanges } from "./value-changes.ts";

/** The label that `deploy` changes with every new image. */
const BUILD_INPUTS = "label waggle-build-inputs";

/** With a mount's target, the container label for its option `z` or `Z`. */
const RELABEL = "waggle.relabel.";

/**
 * How each part of a service changes. Variables, commands and labels can hold secrets, so their
 * values are left out.
 */
export function describeSpecChanges(view: View, old: StackService, next: StackService): string[] {
  const [a, b] = [modeFieldsOf(old), modeFieldsOf(next)];
  const isOfCompose = followsCompose(old.spec) && followsCompose(next.spec);
  const [left, right] = [specPartsOf(old, isOfCompose), specPartsOf(next, isOfCompose)];
  const images = imageDifferences(old, next);
  // This label changes together with the name of the image.
  if (images.some((text) => text.startsWith("image "))) {
    for (const parts of [left, right]) parts.delete(`label ${IMAGE_LABEL}`);
  }
  if (images.length > 0) for (const parts of [left, right]) parts.delete(BUILD_INPUTS);
  const lines = [
    ...images,
    ...Object.keys(b)
      .filter((key) => a[key] !== b[key])
      .map((key) => `${key} ${a[key]} → ${b[key]}`),
    ...userDifferences(old, next),
    ...portDifferences(old, next),
    ...routeDifferences(old, next),
    ...Array.from(valueChanges(view, old, next), ([key, change]) => `${key} ${change}`),
    ...targetDifferences(view, old, next),
    ...[...new Set([...left.keys(), ...right.keys()])].flatMap((key) =>
      partDifferences(key, left.get(key), right.get(key)),
    ),
  ];
  if (!isOfCompose) return lines;
  return [...lines, ...composeLabelChanges(old.spec.labels, next.spec.labels, lines)];
}

/** A part of a spec. */
interface SpecPart {
  /** Decides how its value is shown. */
  readonly field: string;
  readonly value: unknown;
  /** Present if the part is added or removed as a whole: what that line says about it. */
  readonly summary?: string;
}

function partDifferences(key: string, a: SpecPart | undefined, b: SpecPart | undefined): string[] {
  const { field = "", summary } = a ?? b ?? {};
  if ((a && b) || summary === undefined) return fieldChanges(key, field, a?.value, b?.value);
  return [`${key} is ${a ? "removed" : "added"}${summary && `: ${summary}`}`];
}

/** Compares the paths, owners and modes of the secrets and configs that both specs use. */
function targetDifferences(view: View, old: StackService, next: StackService): string[] {
  const targetsOf = (service: StackService) => {
    const targets = new Map<string, object[]>();
    for (const {
      key,
      file: { name, uid, gid, mode },
    } of filesOf(view, service)) {
      targets.set(key, [...(targets.get(key) ?? []), { target: name, uid, gid, mode }]);
    }
    return targets;
  };
  const after = targetsOf(next);
  return [...targetsOf(old)].flatMap(([key, a]) => {
    const b = after.get(key) ?? a;
    return a.length + b.length === 2
      ? fieldChanges(key, "file", a[0], b[0])
      : fieldChanges(key, "files", a, b);
  });
}

export function routeName({ host, path }: Pick<Route, "host" | "path">): string {
  return path === "/" ? host : host + path;
}

/**
 * Describes image changes. Names digests only where nothing else tells two images apart. The
 * commits of the revisions tell two builds apart.
 */
function imageDifferences({ spec: old }: StackService, { spec: next }: StackService): string[] {
  const images = [old.task.container.image, next.task.container.image];
  const copies = [old, next].map(({ task }) => task.container.imageCopy);
  if (images[0] === images[1]) {
    const change = copies[0] ? (copies[1] ? "changes" : "is removed") : "is added";
    return deepEqual(copies[0], copies[1]) ? [] : [`the managers' copy of the image ${change}`];
  }
  const isStored = (image: string): boolean => storedImageDigest(image) !== undefined;
  const given = [old, next].map(({ labels }) => labels[IMAGE_LABEL] ?? "(built)");
  if (images.every(isStored)) {
    return [given[0] === given[1] ? "another build of its image" : `image ${given.join(" → ")}`];
  }
  const tag = movedTag(old, next);
  if (tag !== undefined) return [`the tag ${tag} has moved to another image`];
  const names = images.map((image) => (isStored(image) ? "(uploaded)" : image.replace(/@.*/, "")));
  const digests = images.map((image) => image.replace(/(@sha256:.{12}).+/, "$1"));
  return [`image ${(names[0] === names[1] ? digests : names).join(" → ")}`];
}

/** A change of `user` or of the image has its own line. */
function userDifferences({ spec: old }: StackService, { spec: next }: StackService): string[] {
  const [a, b] = [old.task.container, next.task.container];
  if (lacksOwnUser(a) && b.ownUser !== undefined) {
    return [`gets an unprivileged user of its own, instead of ${sharedUserOf(a)}`];
  }
  return a.ownUser !== undefined && lacksOwnUser(b) ? [`runs as ${sharedUserOf(b)} again`] : [];
}

function routeDifferences(old: StackService, next: StackService): string[] {
  const byName = ({ spec }: StackService) =>
    new Map(readRouteLabels(spec.labels).routes.map((route) => [routeName(route), route]));
  const [before, after] = [byName(old), byName(next)];
  return [...new Set([...before.keys(), ...after.keys()])].flatMap((name) => {
    const [a, b] = [before.get(name), after.get(name)];
    if (a === undefined || b === undefined) return `route ${name} ${a ? "removed" : "added"}`;
    return fieldChanges(`route ${name}`, "route", a, b);
  });
}

function modeFieldsOf({ spec }: StackService): Readonly<Record<string, string>> {
  return { mode: spec.mode.type, replicas: replicasText(spec.mode) };
}

function replicasText(mode: ServiceMode): string {
  if (mode.type === "replicated") return String(mode.replicas);
  return mode.type === "replicated-job" ? String(mode.totalCompletions) : "one per node";
}

function portDifferences(old: StackService, next: StackService): string[] {
  const onlyIn = ({ spec }: StackService, { spec: other }: StackService): string[] => {
    const known = new Set(other.endpoint?.ports.map(portText));
    return portTexts(spec.endpoint?.ports.filter((port) => !known.has(portText(port))) ?? []);
  };
  const [removed, added] = [onlyIn(old, next), onlyIn(next, old)];
  if (removed.length === 1 && added.length === 1) return [`port ${removed[0]} → ${added[0]}`];
  return [
    ...removed.map((port) => `port ${port} is removed`),
    ...added.map((port) => `port ${port} is added`),
  ];
}

/** One text for each range, such as `127.0.0.1:8000-8001:80-81/tcp (host)`. */
export function portTexts(ports: readonly PortConfig[]): string[] {
  return [...new Set(ports.map(({ address }) => address))]
    .flatMap((address) => portRanges(ports.filter((port) => port.address === address)))
    .map(portText);
}

function portText(port: PortConfig & { readonly count?: number }): string {
  const { name, address = "", publishedPort, targetPort, protocol, publishMode, count = 1 } = port;
  const at = address.includes(":") ? `[${address}]:` : address && `${address}:`;
  const notes = `${publishMode === "host" ? " (host)" : ""}${name && ` named ${name}`}`;
  return `${at}${portSpan(publishedPort, count)}:${portSpan(targetPort, count)}/${protocol}${notes}`;
}

/** The other parts of the spec, by the words that name them. */
function specPartsOf(
  { spec, networks, dependsOn }: StackService,
  isOfCompose: boolean,
): Map<string, SpecPart> {
  const { labels, task, mode, endpoint, ...settings } = spec;
  const { container, forceUpdate: _count, ...taskSettings } = task;
  const {
    image: _image,
    imageCopy: _copy,
    templates: _derived,
    ownUser: _user,
    env: _values,
    labels: containerLabels,
    healthCheck,
    mounts = [],
    ...containerSettings
  } = container;
  const parts = new Map<string, SpecPart>();
  for (const value of networks) {
    parts.set(`network ${value.name}`, { field: "network", value, summary: "" });
  }
  for (const value of dependsOn) {
    parts.set(`dependency on ${value.service}`, { field: "dependency", value, summary: "" });
  }
  for (const mount of mounts) {
    const seLinux = containerLabels[RELABEL + mount.target];
    parts.set(`mount ${mount.target}`, mountPart(mount, seLinux));
  }
  for (const [name, value] of Object.entries(labels)) {
    if (isRouteLabel(name) || (isOfCompose && isComposeLabel(name))) continue;
    // All users can read these.
    const field = name.startsWith("waggle.") || name === IMAGE_LABEL ? "setting" : "labels";
    parts.set(`label ${name}`, { field, value });
  }
  const ownLabels = Object.entries(containerLabels).filter(
    ([name]) => !mounts.some(({ target }) => name === RELABEL + target),
  );
  parts.set("container labels", { field: "labels", value: Object.fromEntries(ownLabels) });
  if (healthCheck !== undefined) parts.set("health check", healthPart(healthCheck));
  const fields = {
    ...containerSettings,
    ...taskSettings,
    ...settings,
    update: spec.update ?? DEFAULT_UPDATE_CONFIG,
    rollback: spec.rollback ?? DEFAULT_UPDATE_CONFIG,
    endpointMode: endpoint?.mode ?? "vip",
    maxConcurrent: mode.type === "replicated-job" ? mode.maxConcurrent : undefined,
  };
  for (const [field, value] of Object.entries(fields)) {
    parts.set(fieldName(field), { field, value });
  }
  return parts;
}

/** Describes a mount for the diff. The source of a bundle is a digest. */
function mountPart(
  { type, source, volume, ...options }: Mount,
  seLinux: string | undefined,
): SpecPart {
  const isBundle = type === "bundle";
  const shown = isBundle ? "files of the project" : `${type} ${source}`.trimEnd();
  const value = {
    source: shown,
    content: isBundle ? source : undefined,
    seLinux,
    volume: volume && volumeFieldsOf(volume),
    ...options,
  };
  return { field: "mount", value, summary: options.readOnly ? `${shown}, read-only` : shown };
}

/** Shows the labels that `deploy` gives to a volume as its options. */
function volumeFieldsOf(volume: NonNullable<Mount["volume"]>): object {
  const {
    [EXTERNAL_VOLUME_LABEL]: external,
    [CREATE_SUBPATH_LABEL]: createSubpath,
    ...labels
  } = volume.labels ?? {};
  return { ...volume, labels, external, createSubpath };
}

/** Describes a health check for the diff. Zero means the image's value. */
function healthPart({ test, ...numbers }: HealthCheck): SpecPart {
  const isOff = test[0] === "NONE";
  const given = Object.fromEntries(Object.entries(numbers).filter(([, value]) => value !== 0));
  const value = isOff ? { state: "disabled" } : { state: "enabled", test, ...given };
  return { field: "healthCheck", value, ...(!isOff && { summary: "" }) };
}
