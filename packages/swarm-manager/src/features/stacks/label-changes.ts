// Describes the labels that `deploy` makes from a Compose file by the keys of that file.
import type { Labels } from "@waggle/swarm-state";
import { fieldChanges } from "./field-changes.ts";

/** The Compose key of each label, and of those below it, such as `waggle.standby.every`. */
const KEYS: Readonly<Record<string, string>> = {
  "waggle.standby": "x-standby",
  "waggle.schedule": "x-schedule",
  "waggle.cluster": "x-cluster",
  "waggle.accept-risks": "x-accept-risks",
  "waggle.unchecked-routes": "check: false",
  "waggle.pull-policy": "pull_policy",
};

/** Labels that follow from other keys, and what they mean. */
const DERIVED: Readonly<Record<string, string>> = {
  "waggle.folders": "the list of its mounted folders",
  "waggle.empty-folders": "the list of its empty folders",
  "waggle.inferred-order": "how its update order is chosen",
  "waggle.folder-snapshots": "the record of the local files of its volumes",
  "waggle.base-image": "the record of its base image",
  "waggle.may-complete": "whether it may exit after a one-time setup",
};

/** Labels that `deploy` sets to `true` for a mount or an update order. Users may write them too. */
const IMPLIED_BY: Readonly<Record<string, string>> = {
  "waggle.pin-volumes": "mount ",
  "waggle.share-volumes": "update settings",
};

/** Whether {@link composeLabelChanges} describes this label. */
export function isComposeLabel(name: string): boolean {
  return (
    Object.hasOwn(DERIVED, name) ||
    Object.hasOwn(IMPLIED_BY, name) ||
    Object.keys(KEYS).some((label) => isWithin(label, name))
  );
}

/**
 * Describes the changed labels of a Compose service.
 * @param others - The lines about its other changes. What follows from them is left out.
 */
export function composeLabelChanges(a: Labels, b: Labels, others: readonly string[]): string[] {
  const written = Object.entries(KEYS).flatMap(([label, key]) =>
    keyChanges(key, settingsOf(a, label), settingsOf(b, label)),
  );
  const implied = Object.entries(IMPLIED_BY).flatMap(([name, cause]) => {
    const isDefault = [a[name], b[name]].every((value = "true") => value === "true");
    if (isDefault && others.some((line) => line.startsWith(cause))) return [];
    return fieldChanges(`label ${name}`, "setting", a[name], b[name]);
  });
  if (others.length + written.length + implied.length > 0) return [...written, ...implied];
  return Object.entries(DERIVED)
    .filter(([name]) => a[name] !== b[name])
    .map(([, meaning]) => `${meaning} changes`);
}

/** The values of a key, by the names of its settings. The name of the key's own value is empty. */
type Settings = ReadonlyMap<string, string>;

function settingsOf(labels: Labels, label: string): Settings {
  const own = Object.entries(labels).filter(([name]) => isWithin(label, name));
  return new Map(
    own.map(([name, value]) => [name.slice(label.length + 1).replaceAll("-", "_"), value]),
  );
}

function keyChanges(key: string, a: Settings, b: Settings): string[] {
  if (b.size === 0) return a.size === 0 ? [] : [`${key} is removed`];
  if (a.size === 0) {
    const values = Array.from(b, ([setting, value]) => `${setting} ${value}`.trimStart());
    return [`${key} is added: ${values.join(", ")}`];
  }
  return [...new Set([...a.keys(), ...b.keys()])].flatMap((setting) =>
    fieldChanges(setting ? `${key}.${setting}` : key, "setting", a.get(setting), b.get(setting)),
  );
}

function isWithin(label: string, name: string): boolean {
  return name === label || name.startsWith(`${label}.`);
}
