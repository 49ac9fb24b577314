import { assert } from "../../../helpers/assert.ts";
import type { Annotations } from "../../objects/meta.ts";
import type { SwarmObject } from "../../objects/object.ts";
import type { Task } from "../../objects/task.ts";
import { type IdCursor, SortedIds } from "../../../core/sorted-ids.ts";

/** The query of {@link View.servicesOfTasks}, matched against `Task.service`. */
export type AnnotationSearch =
  | { readonly namePrefix: string }
  | {
      /** `NAME` for any value, or `NAME=VALUE`. */
      readonly label: string;
    };

/**
 * Finds services by the name and labels that their tasks have. These differ from the service's own
 * after it was changed or removed. Tasks share their annotations, so a task costs the same with any
 * number of labels.
 */
export class AnnotationIndex {
  /** Number of tasks, by service id and annotations. */
  readonly #tasks = new Map<string, Map<Annotations, number>>();
  /** Number of annotations with the key. */
  readonly #uses = new Map<string, number>();
  readonly #keys = new SortedIds();

  /** Each key is a name or a label, a line feed, and the id of a service. */
  keys(): IdCursor {
    return this.#keys.cursor();
  }

  /** Call it for each change of the table. Ignores objects that are not tasks. */
  replace(before: SwarmObject | undefined, after: SwarmObject | undefined): void {
    const old = before?.kind === "task" ? before : undefined;
    const task = after?.kind === "task" ? after : undefined;
    if (old?.service === task?.service && old?.serviceId === task?.serviceId) return;
    if (task !== undefined) this.#count(task, 1);
    if (old !== undefined) this.#count(old, -1);
  }

  #count({ serviceId, service }: Task, change: 1 | -1): void {
    let counts = this.#tasks.get(serviceId);
    if (counts === undefined) this.#tasks.set(serviceId, (counts = new Map<Annotations, number>()));
    if (!adjustRefCount(counts, service, change)) return;
    if (counts.size === 0) this.#tasks.delete(serviceId);
    const labels = Object.entries(service.labels).map(([name, value]) => `label/${name}=${value}`);
    for (const text of [`name/${service.name}`, ...labels]) {
      const key = `${text}\n${serviceId}`;
      if (!adjustRefCount(this.#uses, key, change)) continue;
      if (change === 1) this.#keys.add(key);
      else this.#keys.delete(key);
    }
  }
}

/** Changes a count. Returns whether it was 0 or has become 0. */
function adjustRefCount<K>(counts: Map<K, number>, key: K, change: 1 | -1): boolean {
  const before = counts.get(key) ?? 0;
  const count = before + change;
  // Invariant: every task that is removed was counted when it was added.
  assert(count >= 0, "a removed task was counted");
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
  return before === 0 || count === 0;
}

/** The ids of the services in the matching keys of an {@link AnnotationIndex}. */
export function searchAnnotations(keys: IdCursor, search: AnnotationSearch): ReadonlySet<string> {
  const prefix =
    "namePrefix" in search
      ? `name/${search.namePrefix}`
      : `label/${search.label}${search.label.includes("=") ? "\n" : "="}`;
  const ids = new Set<string>();
  for (let key = keys.after(prefix); key?.startsWith(prefix) === true; key = keys.after(key)) {
    ids.add(key.slice(key.lastIndexOf("\n") + 1));
  }
  return ids;
}
