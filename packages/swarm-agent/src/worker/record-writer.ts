import type { Task, TaskStatus } from "@waggle/swarm-state";
import { orTimeout } from "@waggle/swarm-state/internal";
import type { AgentClock } from "../clock.ts";
import { textOf } from "../errors.ts";
import type { AgentLogger } from "../events.ts";
import { DISK_TIMEOUT_MS } from "../limits.ts";
import type { TaskStore } from "./task-store.ts";

export interface RecordWriterOptions {
  readonly store: TaskStore;
  readonly clock: AgentClock;
  readonly logger: AgentLogger;
  /** Called when the first attempt of a change fails. */
  readonly onFailure: () => void;
}

interface Change {
  readonly write: () => Promise<void>;
  hasFailed: boolean;
}

/**
 * Writes to a store so that tasks continue when the disk fails. No method rejects, or waits longer
 * than {@link DISK_TIMEOUT_MS}. What was not written is kept for {@link retry}.
 */
export class RecordWriter {
  readonly #options: RecordWriterOptions;
  /** The latest change of each file that is not on the disk yet. */
  readonly #unwritten = new Map<string, Change>();

  constructor(options: RecordWriterOptions) {
    this.#options = options;
  }

  putTask(task: Task): Promise<void> {
    return this.#change(task.id, "task", () => this.#options.store.putTask(task));
  }

  putStatus(taskId: string, status: TaskStatus): Promise<void> {
    return this.#change(taskId, "status", () => this.#options.store.putStatus(taskId, status));
  }

  remove(taskId: string): Promise<void> {
    this.#unwritten.delete(`${taskId}/status`);
    return this.#change(taskId, "task", () => this.#options.store.remove(taskId));
  }

  /** Repeats the changes that failed. */
  retry(): void {
    for (const [key, change] of this.#unwritten) {
      if (!change.hasFailed) continue;
      change.hasFailed = false;
      this.#write(key, change).catch(() => undefined);
    }
  }

  async #change(taskId: string, file: "task" | "status", write: Change["write"]): Promise<void> {
    const key = `${taskId}/${file}`;
    const change = { write, hasFailed: false };
    this.#unwritten.set(key, change);
    const written = this.#write(key, change).catch((error: unknown) => {
      const fields = { taskId, error: textOf(error) };
      this.#options.logger.warn("could not change the record of a task; it is retried", fields);
      this.#options.onFailure();
    });
    await orTimeout(this.#options.clock, DISK_TIMEOUT_MS, written);
  }

  async #write(key: string, change: Change): Promise<void> {
    try {
      await change.write();
    } catch (error) {
      change.hasFailed = true;
      throw error;
    }
    if (this.#unwritten.get(key) === change) this.#unwritten.delete(key);
  }
}
