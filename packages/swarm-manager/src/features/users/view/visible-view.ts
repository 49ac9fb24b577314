import type { Caller, ObjectKind, ObjectOf, SwarmObject, Task, View } from "@waggle/swarm-state";
import {
  hasIndexKey,
  isStackPattern,
  isStackUser,
  replicaKey,
  secretsOfRoute,
  routesOf,
  seesStack,
  STACK_LABEL,
} from "@waggle/swarm-state/internal";
import { byId } from "../../../control/methods/read-list.ts";
import { MEMBER_KINDS, membersOf } from "../../../rules/stack-members.ts";
import { Sight } from "./sight.ts";

type IndexName = Parameters<View["countBy"]>[1];

/** Up to this many entries of an index are filtered, without a look at the user's own objects. */
const SHORT_LIST_MAX = 64;

/** The kinds that the view lists from the user's stacks. It filters the lists of the others. */
const OWNED_KINDS: ReadonlySet<ObjectKind> = new Set([...MEMBER_KINDS, "task", "stack"] as const);

/** The part of the state that the caller sees. Users of the whole swarm get `view` itself. */
export function visibleView(view: View, caller: Caller | undefined): View {
  return isStackUser(caller) ? new VisibleView(new Sight(view, caller)) : view;
}

/**
 * A state in which the objects of other stacks do not exist. Lists begin at the user's stacks, so
 * other stacks do not make them slower.
 */
class VisibleView implements View {
  readonly #sight: Sight;
  readonly #all: View;

  constructor(sight: Sight) {
    this.#sight = sight;
    this.#all = sight.view;
  }

  get index(): number {
    return this.#all.index;
  }

  get<K extends ObjectKind>(kind: K, id: string): ObjectOf<K> | undefined {
    const object = this.#all.get(kind, id);
    return object && this.#sight.sees(object) ? this.#sight.trim(object) : undefined;
  }

  list<K extends ObjectKind>(kind: K, after = ""): Iterable<ObjectOf<K>> {
    if (kind === "revision") return [];
    if (!OWNED_KINDS.has(kind)) return this.#seen(this.#all.list(kind, after));
    return this.#seen({ [Symbol.iterator]: () => this.#own(kind, after) });
  }

  count(kind: ObjectKind): number {
    if (kind === "node") return this.#all.count(kind);
    if (kind !== "task") return countOf(this.list(kind));
    return [...this.#taskServiceIds()].reduce(
      (sum, id) => sum + this.countBy(kind, "service", id),
      0,
    );
  }

  byName<K extends ObjectKind>(kind: K, name: string): ObjectOf<K> | undefined {
    const [first] = this.listNamed(kind, name);
    return first;
  }

  listNamed<K extends ObjectKind>(kind: K, name: string): Iterable<ObjectOf<K>> {
    return this.#seen(this.#all.listNamed(kind, name));
  }

  listByNamePrefix<K extends ObjectKind>(kind: K, prefix: string): Iterable<ObjectOf<K>> {
    return this.#seen(this.#all.listByNamePrefix(kind, prefix));
  }

  listBy<K extends ObjectKind>(
    kind: K,
    index: IndexName,
    key: string,
    after = "",
  ): Iterable<ObjectOf<K>> {
    if (kind === "revision") return [];
    const size = OWNED_KINDS.has(kind) ? this.#all.countBy(kind, index, key) : 0;
    if (size <= SHORT_LIST_MAX || this.#isOwnKey(kind, index, key) || size <= this.count(kind)) {
      return this.#seen(this.#all.listBy(kind, index, key, after));
    }
    const own = this.list(kind, after);
    return {
      [Symbol.iterator]: () => Iterator.from(own).filter((each) => hasIndexKey(each, index, key)),
    };
  }

  countBy(kind: ObjectKind, index: IndexName, key: string): number {
    return kind === "node" || this.#isOwnKey(kind, index, key)
      ? this.#all.countBy(kind, index, key)
      : countOf(this.listBy(kind, index, key));
  }

  tasksOfService(serviceId: string, after = ""): Iterable<Task> {
    return this.#seen(this.#all.tasksOfService(serviceId, after));
  }

  tasksOfNode(nodeId: string): Iterable<Task> {
    return this.listBy("task", "node", nodeId);
  }

  tasksOfSlot(serviceId: string, slot: number): Iterable<Task> {
    return this.tasksOfReplica({ serviceId, slot, nodeId: "" });
  }

  tasksOfReplica(task: Pick<Task, "serviceId" | "slot" | "nodeId">): Iterable<Task> {
    return this.listBy("task", "replica", replicaKey(task));
  }

  servicesOfTasks(search: Parameters<View["servicesOfTasks"]>[0]): ReadonlySet<string> {
    return this.#all.servicesOfTasks(search).intersection(this.#taskServiceIds());
  }

  #seen<T extends SwarmObject>(objects: Iterable<T>): Iterable<T> {
    const sight = this.#sight;
    return {
      *[Symbol.iterator]() {
        for (const object of objects) if (sight.sees(object)) yield sight.trim(object);
      },
    };
  }

  /** Whether the key selects tasks of one of the user's services. */
  #isOwnKey(kind: ObjectKind, index: IndexName, key: string): boolean {
    const isOfService = kind === "task" && ["service", "running", "job"].includes(index);
    return isOfService && this.get("service", key.split("/")[0] ?? "") !== undefined;
  }

  /** At least the objects that the user sees, sorted by id. */
  #own<K extends ObjectKind>(kind: K, after: string): Iterator<ObjectOf<K>> {
    const all = this.#all;
    if (kind === "task") {
      const lists = Array.from(this.#taskServiceIds(), (id) => all.tasksOfService(id, after));
      return Iterator.from(merge(lists) as Iterable<ObjectOf<K>>);
    }
    const objects = [...this.#stackNames()].flatMap((name): SwarmObject[] =>
      kind === "stack"
        ? [...all.listNamed(kind, name)]
        : [...all.listBy(kind, "label", `${STACK_LABEL}=${name}`), ...this.#usedBy(kind, name)],
    );
    if (kind === "network") objects.push(...all.listBy(kind, "mode", "ingress"));
    const unique = new Map(objects.filter(({ id }) => id > after).map((each) => [each.id, each]));
    return ([...unique.values()].sort(byId) as ObjectOf<K>[]).values();
  }

  /** The networks, secrets or configs that the services of a stack use. */
  #usedBy(kind: ObjectKind, stack: string): SwarmObject[] {
    if (kind === "service") return [];
    return membersOf(this.#all, "service", stack).flatMap((service) => {
      const { networks = [], container } = service.spec.task;
      const { secrets = [], configs = [] } = container;
      const files = [...secrets, ...configs, ...routesOf(service).flatMap(secretsOfRoute)];
      const ids = [...networks.map(({ networkId }) => networkId), ...files.map(({ id }) => id)];
      return ids.flatMap((id) => this.#all.get(kind, id) ?? []);
    });
  }

  /** The ids of the services, also removed ones, that have tasks in the user's stacks. */
  #taskServiceIds(): Set<string> {
    const all = this.#all;
    const ofStacks = [...this.#stackNames()].flatMap((name) => [
      ...all.servicesOfTasks({ label: `${STACK_LABEL}=${name}` }),
    ]);
    const ofRemoved = this.#prefixes().flatMap((namePrefix) => [
      ...all.servicesOfTasks({ namePrefix }),
    ]);
    return new Set([...ofStacks, ...ofRemoved]);
  }

  /** The user's stacks. The names of objects tell which stacks match a pattern. */
  #stackNames(): Set<string> {
    const { caller, view } = this.#sight;
    const matching = this.#prefixes().flatMap((prefix) => [
      ...Array.from(view.listByNamePrefix("stack", prefix), ({ name }) => name),
      ...MEMBER_KINDS.flatMap((kind) =>
        Array.from(
          view.listByNamePrefix(kind, prefix),
          ({ spec }) => spec.labels[STACK_LABEL] ?? "",
        ),
      ),
    ]);
    return new Set([...caller.stacks, ...matching].filter((name) => seesStack(caller, name)));
  }

  #prefixes(): string[] {
    return this.#sight.caller.stacks.filter(isStackPattern).map((entry) => entry.slice(0, -1));
  }
}

function countOf(objects: Iterable<unknown>): number {
  return Iterator.from(objects).reduce<number>((count) => count + 1, 0);
}

/** Merges lists that are sorted by id. It is lazy, so a page stays cheap. */
function* merge<T extends SwarmObject>(lists: readonly Iterable<T>[]): Generator<T> {
  if (lists.length <= 1) {
    yield* lists[0] ?? [];
    return;
  }
  const half = lists.length >> 1;
  const others = merge(lists.slice(half));
  let other = others.next();
  for (const object of merge(lists.slice(0, half))) {
    for (; other.done !== true && other.value.id < object.id; other = others.next()) {
      yield other.value;
    }
    yield object;
  }
  for (; other.done !== true; other = others.next()) yield other.value;
}
