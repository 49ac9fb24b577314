import { createTables } from "../../core/tables.ts";
import { KINDS, OBJECT_KINDS, type ObjectKind, type SwarmObject } from "../objects/object.ts";
import type { View } from "./store.ts";
import { swarmIndexing } from "./tables/tables.ts";
import { TablesView } from "./view.ts";

/**
 * Returns `view` itself if it supports index queries. A custom view that implements only the first
 * release's interface does not: the result is then an indexed copy, which takes time proportional
 * to the size of the state.
 */
export function indexedView(view: Pick<View, "index" | "list">): View {
  if ("listBy" in view) return view as View;
  const tables = createTables(swarmIndexing);
  for (const kind of OBJECT_KINDS) {
    for (const object of listOf(view, kind)) tables.of(kind).put(object);
  }
  return new TablesView(tables, () => view.index);
}

function listOf(view: Pick<View, "list">, kind: ObjectKind): SwarmObject[] {
  try {
    return [...view.list(kind)];
  } catch (error) {
    // Such a view may fail for a kind that was added later.
    if (KINDS[kind].since > 1) return [];
    throw error;
  }
}
