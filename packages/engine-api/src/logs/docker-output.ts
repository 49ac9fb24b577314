import type { Task } from "@waggle/swarm-state";
import { toApiError } from "../errors.ts";
import { LOG_FAILURES_MAX } from "../limits.ts";
import type { LogLine } from "../ports.ts";
import { createLineEncoder, type LineEncoder, type LogFormat } from "./encode-lines.ts";

/**
 * Writes logs in Docker's format. That has no warnings, only an error that ends the stream. So a
 * followed log can report missing lines on the standard error of the task that they belong to.
 */
export class DockerLogOutput {
  readonly #encoder: LineEncoder;
  /** A terminal's stream has no standard error, and a notice must not end up in a pipe. */
  readonly #hasNotices: boolean;
  readonly #failures: string[] = [];
  /** The nodes with a failed task, and whether `#failures` names them. */
  readonly #failedNodes = new Map<string, boolean>();

  constructor(options: LogFormat & Readonly<Record<"follow" | "stderr" | "notices", boolean>>) {
    this.#encoder = createLineEncoder(options);
    this.#hasNotices = options.notices && options.follow && options.stderr && !options.tty;
  }

  add(task: Task, line: LogLine): boolean {
    return this.#encoder.add(task, line);
  }

  take(): Uint8Array {
    return this.#encoder.take();
  }

  interrupt(task: Task, error: unknown): void {
    this.#notify(task, `cannot be read: ${reasonOf(error)}. Trying again.`);
  }

  resume(task: Task): void {
    this.#notify(task, "are back.");
  }

  fail(task: Task, error: unknown): void {
    const reason = reasonOf(error);
    const isListed = this.#failures.length < LOG_FAILURES_MAX;
    if (isListed) this.#failures.push(`task ${task.id} on node ${task.nodeId}: ${reason}`);
    if (this.#failedNodes.has(task.nodeId)) return;
    this.#failedNodes.set(task.nodeId, isListed);
    this.#notify(task, `are incomplete: ${reason}`);
  }

  /** The error that ends the stream, if a task has failed. */
  finalError(): string | undefined {
    if (this.#failures.length === 0) return undefined;
    const others = [...this.#failedNodes].flatMap(([id, isListed]) => (isListed ? [] : id));
    const reasons = [...this.#failures];
    if (others.length > 0) reasons.push(`more tasks on the nodes ${others.join(", ")}`);
    return (
      "Error grabbing logs: rpc error: code = Unknown desc = warning: incomplete log stream. some logs could not be" +
      ` retrieved for the following reasons: ${reasons.join("; ")}\n`
    );
  }

  #notify(task: Task, news: string): void {
    if (!this.#hasNotices) return;
    const text = Buffer.from(`swarm-node: logs on node ${task.nodeId} ${news}`);
    this.#encoder.add(task, { stream: "stderr", timestampMs: Date.now(), text });
  }
}

function reasonOf(error: unknown): string {
  return toApiError(error).message.replaceAll("\n", " ");
}
