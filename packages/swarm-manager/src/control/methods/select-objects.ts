import { hostnameOf, taskName } from "@waggle/swarm-state/internal";
import type { Labels, ObjectOf, View } from "@waggle/swarm-state";
import type { ObjectSelection } from "../api.ts";
import { byId, readList, withAnyKey, withIdPrefix, withNamePrefix } from "./read-list.ts";
import type { ListRequest } from "./read-list.ts";

type SelectableKind = "node" | "service" | "network" | "secret" | "config";

/**
 * Returns the matching objects, sorted by id. Reads them from an index.
 * @param more - The filters that only this kind has.
 */
export function selectObjects<K extends SelectableKind>(
  view: View,
  kind: K,
  selection: ObjectSelection = {},
  more?: ListRequest<ObjectOf<K>>,
): readonly ObjectOf<K>[] {
  return readList(view, kind, listRequestOf(view, kind, selection, more)).sort(byId);
}

/** What {@link selectObjects} reads. */
export function listRequestOf<K extends SelectableKind>(
  view: View,
  kind: K,
  selection: ObjectSelection,
  more?: ListRequest<ObjectOf<K>>,
): ListRequest<ObjectOf<K>> {
  const { idPrefixes, namePrefixes, labels = [], after, limit } = selection;
  const candidates = [
    withIdPrefix(view, kind, idPrefixes),
    withNamePrefix(view, kind, namePrefixes),
    ...labels.map((label) => withAnyKey(view, kind, "label", [label])),
    ...(more?.candidates ?? []),
  ];
  const hasId = startsWithAny(idPrefixes);
  const hasName = startsWithAny(namePrefixes);
  const isSelected = (object: ObjectOf<SelectableKind>): boolean =>
    hasId(object.id) && hasName(nameOf(object)) && hasLabels(object.spec.labels, labels);
  const matches = (object: ObjectOf<K>): boolean =>
    isSelected(object) && more?.matches(object) !== false;
  return { candidates, matches, after, limit };
}

/**
 * Returns a prefix matcher that stays fast with many prefixes. Without a filter, it matches
 * everything.
 */
export function startsWithAny(prefixes: readonly string[] | undefined): (text: string) => boolean {
  if (prefixes === undefined) return () => true;
  const all = new Set(prefixes);
  const lengths = [...new Set(prefixes.map(({ length }) => length))];
  return (text) => lengths.some((length) => all.has(text.slice(0, length)));
}

/** Whether `labels` has all that are wanted: `NAME` with any value, or `NAME=VALUE`. */
export function hasLabels(labels: Labels, wanted: readonly string[]): boolean {
  return wanted.every((label) => {
    const at = label.indexOf("=");
    return at < 0
      ? Object.hasOwn(labels, label)
      : labels[label.slice(0, at)] === label.slice(at + 1);
  });
}

/** The name by which users find the object. */
export function nameOf(object: ObjectOf<SelectableKind | "task">): string {
  if (object.kind === "node") return hostnameOf(object);
  return object.kind === "task" ? taskName(object) : object.spec.name;
}
