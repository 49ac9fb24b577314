import type { ChangeEvent } from "@waggle/swarm-state";
import type { SentFrame } from "../../src/testing/index.ts";
import { ALERT_URLS } from "./alert-receiver.ts";

/**
 * Reads all frames. No worker may get a secret without a task that uses it, and no removed node
 * anything new.
 */
export class Wiretap {
  readonly #fail: (text: string) => void;
  /** Contents by id. */
  readonly #secrets = new Map<string, string>();
  /**
   * `NODE CONTENT` for each task that was ever assigned. Two secrets of a stack can have the same
   * content.
   */
  readonly #needs = new Set<string>();
  /** By removed node: the ids of the objects that were created later. */
  readonly #unknown = new Map<string, string[]>();
  #index = 0;

  constructor(fail: (text: string) => void) {
    this.#fail = fail;
  }

  onApplied({ index, changes }: ChangeEvent): void {
    if (index <= this.#index) return;
    this.#index = index;
    for (const { type, object } of changes) {
      if (object.kind === "secret") this.#secrets.set(object.id, object.spec.data);
      if (object.kind === "node" && type === "delete") this.#unknown.set(object.id, []);
      if (type === "create" && object.kind !== "node") {
        for (const ids of this.#unknown.values()) ids.push(object.id);
      }
      if (object.kind !== "task") continue;
      for (const { id } of object.spec.container.secrets ?? []) {
        this.#needs.add(`${object.nodeId} ${this.#secrets.get(id)}`);
      }
    }
  }

  onFrame({ toNodeId: nodeId, protocol, bytes }: SentFrame): void {
    const frame = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    const leaked = this.#unknown.get(nodeId)?.find((id) => frame.includes(id));
    if (leaked !== undefined) {
      this.#fail(`node ${nodeId} was removed, and got ${leaked} by ${protocol}`);
    }
    // Managers have all secrets in their log.
    if (protocol.startsWith("raft") || protocol === "manager/1") return;
    if (frame.includes(ALERT_URLS.heartbeat)) {
      this.#fail(`node ${nodeId} got a URL of alerts by ${protocol}`);
    }
    for (const [id, content] of this.#secrets) {
      if (frame.includes(content) && !this.#needs.has(`${nodeId} ${content}`)) {
        this.#fail(
          `node ${nodeId} got the secret ${id} by ${protocol}, and has no task that uses it`,
        );
      }
    }
  }
}
