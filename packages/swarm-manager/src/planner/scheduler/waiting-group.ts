import type { Task } from "@waggle/swarm-state";
import { addTo, deleteFrom } from "../../internal/maps.ts";
import { Heap } from "./heap.ts";

/**
 * The tasks of one service version that wait for any node. If one of them fits nowhere, none does.
 */
export class WaitingGroup {
  /** The tasks, grouped by their scheduling error. New tasks have none. */
  readonly #byError = new Map<string | undefined, Set<Task>>();
  /**
   * The tasks by age. Deleted tasks stay in the heap until they come first, or are the majority.
   */
  #byAge = new Heap<Task>([], isOlder);
  #size = 0;

  get size(): number {
    return this.#size;
  }

  add(task: Task): void {
    addTo(this.#byError, errorOf(task), task);
    this.#byAge.push(task);
    this.#size += 1;
  }

  delete(task: Task): void {
    deleteFrom(this.#byError, errorOf(task), task);
    this.#size -= 1;
    if (this.#byAge.size <= 2 * this.#size + 1) return;
    this.#byAge = new Heap(
      [...this.#byError.values()].flatMap((tasks) => [...tasks]),
      isOlder,
    );
  }

  oldest(): Task | undefined {
    for (let task = this.#byAge.peek(); task !== undefined; task = this.#byAge.peek()) {
      if (this.#byError.get(errorOf(task))?.has(task) === true) return task;
      this.#byAge.pop();
    }
    return undefined;
  }

  /**
   * Yields the tasks, oldest first. Reads only as many tasks as the caller takes. Do not use the
   * group otherwise during the iteration.
   */
  *oldestFirst(): Generator<Task> {
    const taken: Task[] = [];
    try {
      for (let task = this.oldest(); task !== undefined; task = this.oldest()) {
        yield task;
        this.#byAge.pop();
        taken.push(task);
      }
    } finally {
      for (const task of taken) this.#byAge.push(task);
    }
  }

  /** The tasks that are not pending with this error. New ones come first. */
  *withOtherError(error: string): Generator<Task> {
    yield* this.#byError.get(undefined) ?? [];
    for (const [own, tasks] of this.#byError) if (own !== undefined && own !== error) yield* tasks;
  }
}

function errorOf({ status }: Task): string | undefined {
  return status.state === "pending" ? status.error : undefined;
}

function isOlder(a: Task, b: Task): boolean {
  const order = a.createdAtMs - b.createdAtMs || a.slot - b.slot;
  return order === 0 ? a.id < b.id : order < 0;
}
