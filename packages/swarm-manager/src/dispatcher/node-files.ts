import { hasEnded } from "@waggle/swarm-state";
import { dependencyKey } from "@waggle/swarm-state/internal";
import type { Config, Secret, Task, View } from "@waggle/swarm-state";
import { wasAssigned } from "../planner/task-predicates.ts";
import { FILE_CHARACTERS_PER_MESSAGE_MAX } from "./limits.ts";

type File = Secret | Config;
type FileId = Pick<File, "kind" | "id">;

/**
 * Called with a file's `dependencyKey` when the first task of a node uses it, and when the last one
 * no longer does.
 */
export type FileUseListener = (key: string, isUsed: boolean) => void;

const NO_FILES: ReadonlyMap<string, FileId> = new Map();

/**
 * Tracks the secrets and configs of one node. A file is sent with the first task that uses it, and
 * removed when the last such task has ended.
 */
export class NodeFiles {
  /** The files of each task: by task id, then by `dependencyKey`. */
  readonly #used = new Map<string, ReadonlyMap<string, FileId>>();
  /** Number of tasks that use each file. */
  readonly #users = new Map<string, FileId & { readonly count: number }>();
  /** The versions that the agent has. */
  readonly #sent = new Map<string, number>();
  /** Keys of files that may differ from what the agent has. */
  readonly #changed = new Set<string>();
  /** Keys of files that the agent has but no task uses. */
  readonly #unused = new Set<string>();
  readonly #onUse: FileUseListener;

  constructor(onUse: FileUseListener) {
    this.#onUse = onUse;
  }

  /** Whether `takeNew` will return more. */
  get hasNew(): boolean {
    return this.#changed.size > 0;
  }

  get hasUnused(): boolean {
    return this.#unused.size > 0;
  }

  /** Starts again with the files of these tasks and returns them. */
  restart(view: View, tasks: Iterable<Task>): readonly File[] {
    this.clear();
    for (const task of tasks) this.noteTask(task);
    const files = [...this.#users.values()].flatMap(({ kind, id }) => view.get(kind, id) ?? []);
    for (const file of files) this.#sent.set(dependencyKey(file), file.version);
    this.#changed.clear();
    return files;
  }

  /** Forgets all tasks and files. */
  clear(): void {
    for (const key of this.#users.keys()) this.#onUse(key, false);
    for (const known of [this.#used, this.#users, this.#sent, this.#unused]) known.clear();
  }

  /** Processes a new or changed task. */
  noteTask(task: Task): void {
    this.#use(task.id, wasAssigned(task) && !hasEnded(task) ? filesOf(task) : NO_FILES);
  }

  noteTaskRemoval(taskId: string): void {
    this.#use(taskId, NO_FILES);
  }

  /**
   * Processes a changed secret or config, by its `dependencyKey`. Returns false if no task of this
   * node uses it.
   */
  noteFile(key: string): boolean {
    if (this.#users.has(key)) this.#changed.add(key);
    return this.#users.has(key);
  }

  /** New files and versions for one message. */
  takeNew(view: View): readonly File[] {
    const files: File[] = [];
    let budget = FILE_CHARACTERS_PER_MESSAGE_MAX;
    for (const key of this.#changed) {
      const user = this.#users.get(key);
      const file = user && view.get(user.kind, user.id);
      const sentVersion = this.#sent.get(key);
      if (file === undefined) {
        if (sentVersion !== undefined) this.#unused.add(key);
      } else {
        this.#unused.delete(key);
        if (file.version !== sentVersion) {
          budget -= file.spec.data.length;
          if (budget < 0 && files.length > 0) break;
          files.push(file);
          this.#sent.set(key, file.version);
        }
      }
      this.#changed.delete(key);
    }
    return files;
  }

  /** Keys of files to remove. Send them after the changes of the tasks that used them. */
  takeUnused(): readonly string[] {
    const unused = [...this.#unused];
    this.#unused.clear();
    for (const key of unused) this.#sent.delete(key);
    return unused;
  }

  #use(taskId: string, files: ReadonlyMap<string, FileId>): void {
    const before = this.#used.get(taskId) ?? NO_FILES;
    if (files.size > 0) this.#used.set(taskId, files);
    else this.#used.delete(taskId);
    for (const [key, file] of files) if (!before.has(key)) this.#count(key, file, 1);
    for (const [key, file] of before) if (!files.has(key)) this.#count(key, file, -1);
  }

  #count(key: string, { kind, id }: FileId, difference: 1 | -1): void {
    const count = (this.#users.get(key)?.count ?? 0) + difference;
    if (count > 0) this.#users.set(key, { kind, id, count });
    else this.#users.delete(key);
    if (count === 0 || (count === 1 && difference === 1)) {
      this.#changed.add(key);
      this.#onUse(key, count > 0);
    }
  }
}

function filesOf({ spec: { container } }: Task): ReadonlyMap<string, FileId> {
  const { secrets = [], configs = [] } = container;
  if (secrets.length + configs.length === 0) return NO_FILES;
  const files = [
    ...secrets.map(({ id }) => ({ kind: "secret", id }) as const),
    ...configs.map(({ id }) => ({ kind: "config", id }) as const),
  ];
  return new Map(files.map((file) => [dependencyKey(file), file]));
}
