import type { FoundLineJson, MissingLogsJson } from "@waggle/client";
import type { LogOrigin, LogSearch, Node, Task } from "@waggle/swarm-state";
import { hostnameOf, logOriginOf } from "@waggle/swarm-state/internal";
import { messageOf } from "../errors.ts";
import { LOG_WRITE_BYTES } from "../limits.ts";
import type { LogLine } from "../ports.ts";
import { createTimestamps } from "./encode-lines.ts";
import type { LogOutput } from "./stream-logs.ts";

/** A line from the search of a node, which has the lines of many tasks. */
export interface FoundLine extends LogLine {
  readonly origin?: LogOrigin;
}

/**
 * Writes the response to a search: one object of JSON for each line, and for each log that is
 * missing.
 */
export class SearchResultWriter implements LogOutput<Node> {
  readonly #search: LogSearch;
  readonly #reportsResumed: boolean;
  readonly #hostnames = new Map<string, string>();
  readonly #timestamp = createTimestamps();
  #text = "";

  /** @param reportsResumed - Whether the client has asked for the entries `resumed`. */
  constructor(search: LogSearch, reportsResumed: boolean) {
    this.#reportsResumed = reportsResumed;
    this.#search = search;
  }

  learnNames(nodes: readonly Node[]): void {
    for (const node of nodes) this.#hostnames.set(node.id, hostnameOf(node));
  }

  knowsNode(nodeId: string): boolean {
    return this.#hostnames.has(nodeId);
  }

  add(source: Task | Node, line: FoundLine): boolean {
    const { text: wanted = "", untilMs = Infinity } = this.#search;
    const origin = source.kind === "task" ? logOriginOf(source) : line.origin;
    const text = Buffer.from(line.text.buffer, line.text.byteOffset, line.text.length).toString();
    // Filter again here, because the port `logs` may send all lines of a task.
    if (origin === undefined || line.timestampMs >= untilMs || !text.includes(wanted)) return true;
    const { service, taskId } = origin;
    const replica = origin.replica === 0 ? undefined : origin.replica;
    const { node, nodeId } = this.#nodeOf(source);
    const time = this.#timestamp(line.timestampMs).trimEnd();
    this.#write({ service, replica, node, stream: line.stream, time, taskId, nodeId, text });
    return this.#text.length < LOG_WRITE_BYTES;
  }

  fail(source: Task | Node, error: unknown): void {
    const isTask = source.kind === "task";
    this.#write({
      node: this.#nodeOf(source).node,
      missing: isTask || this.#search.except === undefined ? "tasks" : "kept",
      reason: `${isTask ? `task ${source.id}: ` : ""}${messageOf(error)}`,
    });
  }

  interrupt(task: Task, error: unknown): void {
    const { node } = this.#nodeOf(task);
    this.#write({ node, missing: "tasks", reason: messageOf(error), interruption: "began" });
  }

  resume(task: Task): void {
    if (!this.#reportsResumed) return;
    const { node } = this.#nodeOf(task);
    this.#write({ node, missing: "tasks", reason: "", interruption: "ended" });
  }

  take(): Uint8Array {
    const bytes = Buffer.from(this.#text);
    this.#text = "";
    return bytes;
  }

  #nodeOf(source: Task | Node): Pick<FoundLineJson, "node" | "nodeId"> {
    const nodeId = source.kind === "task" ? source.nodeId : source.id;
    return { node: this.#hostnames.get(nodeId) ?? nodeId, nodeId };
  }

  #write(json: FoundLineJson | MissingLogsJson): void {
    this.#text += `${JSON.stringify(json)}\n`;
  }
}
