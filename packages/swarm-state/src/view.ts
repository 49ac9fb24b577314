import type { ObjectKind, ObjectOf, SwarmObject } from "./objects/object.ts";
import { type Task, taskName } from "./objects/task.ts";
import type { View } from "./store.ts";
import { type AnnotationSearch, searchAnnotations } from "./tables/annotation-index.ts";
import { type IndexName, replicaKey } from "./tables/index-keys.ts";
import { foldName } from "./tables/name-index.ts";
import type { IdCursor } from "./tables/sorted-ids.ts";
import type { TableReader } from "./tables/table.ts";
import type { TablesOf } from "./tables/tables.ts";

/** Implements {@link View} on tables. All lists are sorted by id. */
export class TablesView implements View {
  readonly #tables: TablesOf<TableReader>;
  readonly #index: () => number;

  constructor(tables: TablesOf<TableReader>, index: () => number) {
    this.#tables = tables;
    this.#index = index;
  }

  get index(): number {
    return this.#index();
  }

  get<K extends ObjectKind>(kind: K, id: string): ObjectOf<K> | undefined {
    return this.#tables[kind].get(id) as ObjectOf<K> | undefined;
  }

  list<K extends ObjectKind>(kind: K, after = ""): Iterable<ObjectOf<K>> {
    const table = this.#tables[kind];
    return new InOrder<ObjectOf<K>>(table, () => table.ids(), after);
  }

  count(kind: ObjectKind): number {
    return this.#tables[kind].count();
  }

  byName<K extends ObjectKind>(kind: K, name: string): ObjectOf<K> | undefined {
    for (const object of this.listNamed(kind, name)) return object;
    return undefined;
  }

  listNamed<K extends ObjectKind>(kind: K, name: string): Iterable<ObjectOf<K>> {
    if (kind === "task") return this.#tasksNamed(foldName(name)) as ObjectOf<K>[];
    const table = this.#tables[kind];
    return new InOrder<ObjectOf<K>>(table, () => table.named(foldName(name)));
  }

  listByNamePrefix<K extends ObjectKind>(kind: K, prefix: string): Iterable<ObjectOf<K>> {
    const table = this.#tables[kind];
    const first = foldName(prefix);
    const named = (name: string) => new InOrder<ObjectOf<K>>(table, () => table.named(name));
    return {
      *[Symbol.iterator]() {
        const names = table.names();
        let name: string | undefined = first;
        for (; name?.startsWith(first) === true; name = names.after(name)) yield* named(name);
      },
    };
  }

  listBy<K extends ObjectKind>(
    kind: K,
    index: IndexName,
    key: string,
    after = "",
  ): Iterable<ObjectOf<K>> {
    const table = this.#tables[kind];
    return new InOrder<ObjectOf<K>>(table, () => table.keyed(index, key), after);
  }

  countBy(kind: ObjectKind, index: IndexName, key: string): number {
    return this.#tables[kind].countKeyed(index, key);
  }

  #tasksNamed(name: string): Task[] {
    const task = this.get("task", name.slice(name.lastIndexOf(".") + 1));
    if (task === undefined) return [];
    return foldName(taskName(task)) === name ? [task] : [];
  }

  tasksOfService(serviceId: string, after = ""): Iterable<Task> {
    return this.listBy("task", "service", serviceId, after);
  }

  tasksOfNode(nodeId: string): Iterable<Task> {
    return this.listBy("task", "node", nodeId);
  }

  servicesOfTasks(search: AnnotationSearch): ReadonlySet<string> {
    return searchAnnotations(this.#tables.task.annotations(), search);
  }

  tasksOfSlot(serviceId: string, slot: number): Iterable<Task> {
    return this.tasksOfReplica({ serviceId, slot, nodeId: "" });
  }

  tasksOfReplica(task: Pick<Task, "serviceId" | "slot" | "nodeId">): Iterable<Task> {
    return this.listBy("task", "replica", replicaKey(task));
  }
}

/**
 * Can be iterated several times, and while objects are written: each object appears at most once, in its current
 * version.
 */
class InOrder<T extends SwarmObject> implements Iterable<T> {
  // A class, because creating a generator function for each list takes longer than reading a short list.
  readonly #table: TableReader;
  readonly #start: () => IdCursor;
  readonly #after: string;

  constructor(table: TableReader, start: () => IdCursor, after = "") {
    this.#table = table;
    this.#start = start;
    this.#after = after;
  }

  *[Symbol.iterator](): Iterator<T> {
    const cursor = this.#start();
    for (let id = cursor.after(this.#after); id !== undefined; id = cursor.after(id)) {
      const object = this.#table.get(id);
      if (object !== undefined) yield object as T;
    }
  }
}
