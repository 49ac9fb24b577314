import { CursorIterable } from "../../core/cursor-iterable.ts";
import type { ObjectKind, ObjectOf } from "../objects/object.ts";
import { type Task, taskName } from "../objects/task.ts";
import type { View } from "./store.ts";
import { type AnnotationSearch, searchAnnotations } from "./tables/annotation-index.ts";
import { type IndexName, replicaKey } from "./tables/index-keys.ts";
import { foldName } from "./tables/name-index.ts";
import type { SwarmTables } from "./tables/tables.ts";

/** Implements {@link View} on tables. All lists are sorted by id. */
export class TablesView implements View {
  readonly #tables: SwarmTables;
  readonly #index: () => number;

  constructor(tables: SwarmTables, index: () => number) {
    this.#tables = tables;
    this.#index = index;
  }

  get index(): number {
    return this.#index();
  }

  get<K extends ObjectKind>(kind: K, id: string): ObjectOf<K> | undefined {
    return this.#tables.of(kind).get(id) as ObjectOf<K> | undefined;
  }

  list<K extends ObjectKind>(kind: K, after = ""): Iterable<ObjectOf<K>> {
    const table = this.#tables.of(kind);
    return new CursorIterable<ObjectOf<K>>(table, () => table.ids(), after);
  }

  count(kind: ObjectKind): number {
    return this.#tables.of(kind).count();
  }

  byName<K extends ObjectKind>(kind: K, name: string): ObjectOf<K> | undefined {
    for (const object of this.listNamed(kind, name)) return object;
    return undefined;
  }

  listNamed<K extends ObjectKind>(kind: K, name: string): Iterable<ObjectOf<K>> {
    if (kind === "task") return this.#tasksNamed(foldName(name)) as ObjectOf<K>[];
    const table = this.#tables.of(kind);
    return new CursorIterable<ObjectOf<K>>(table, () => table.named(foldName(name)));
  }

  listByNamePrefix<K extends ObjectKind>(kind: K, prefix: string): Iterable<ObjectOf<K>> {
    const table = this.#tables.of(kind);
    const first = foldName(prefix);
    const named = (name: string) => new CursorIterable<ObjectOf<K>>(table, () => table.named(name));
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
    const table = this.#tables.of(kind);
    return new CursorIterable<ObjectOf<K>>(table, () => table.keyed(index, key), after);
  }

  countBy(kind: ObjectKind, index: IndexName, key: string): number {
    return this.#tables.of(kind).countKeyed(index, key);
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
    return searchAnnotations(this.#tables.of("task").summary(), search);
  }

  tasksOfSlot(serviceId: string, slot: number): Iterable<Task> {
    return this.tasksOfReplica({ serviceId, slot, nodeId: "" });
  }

  tasksOfReplica(task: Pick<Task, "serviceId" | "slot" | "nodeId">): Iterable<Task> {
    return this.listBy("task", "replica", replicaKey(task));
  }
}
