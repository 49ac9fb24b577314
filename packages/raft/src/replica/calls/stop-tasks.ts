import type { NodeId } from "@waggle/raft-core";
import type { Replica } from "../replica.ts";
import type { CallParts } from "./call.ts";
import type { StopContext, StopTask } from "../../node.ts";
import { waitWithTimeout } from "../../clock.ts";
import { STOP_TASKS_MS } from "../../limits.ts";

/** Dependencies of {@link StopTasks}. */
type StopTasksParts = CallParts &
  Pick<Replica, "core" | "confState" | "inbox" | "leadership" | "links" | "schedule">;

/** The tasks of `beforeStop`. */
export class StopTasks {
  readonly #replica: StopTasksParts;
  readonly #tasks = new Set<{ readonly task: StopTask }>();

  constructor(replica: StopTasksParts) {
    this.#replica = replica;
  }

  add(task: StopTask): () => void {
    const entry = { task };
    this.#tasks.add(entry);
    return () => void this.#tasks.delete(entry);
  }

  /** Starts all tasks. Returns undefined if there is nothing to wait for. Never rejects. */
  run(context: StopContext): Promise<unknown> | undefined {
    const { clock, logger } = this.#replica.options;
    const warn = (error: unknown): void => logger.warn("a task of beforeStop failed", { error });
    const running: Promise<unknown>[] = [];
    for (const entry of this.#tasks) {
      this.#tasks.delete(entry);
      try {
        const result = entry.task(context);
        if (result !== undefined) running.push(Promise.resolve(result).catch(warn));
      } catch (error) {
        warn(error);
      }
    }
    if (running.length === 0) return undefined;
    const ended = Promise.race([Promise.all(running), this.#untilCutOff()]);
    return waitWithTimeout(clock, STOP_TASKS_MS, ended);
  }

  /** Resolves when this node has stopped, or reaches neither a leader nor a majority. */
  async #untilCutOff(): Promise<void> {
    this.#replica.schedule();
    do await this.#replica.turn();
    while (this.#replica.state === "running" && this.#mayCommit());
  }

  #mayCommit(): boolean {
    const { core, confState, inbox, leadership, links } = this.#replica;
    const { connected } = links;
    const isReachable = (id: NodeId): boolean => connected.includes(id) && inbox.isAlive(id);
    if (leadership.leader !== undefined && isReachable(leadership.leader)) return true;
    const present = confState.voters.filter((id) => id === core.id || isReachable(id));
    return present.length > confState.voters.length / 2;
  }
}
