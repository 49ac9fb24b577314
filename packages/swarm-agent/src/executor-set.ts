import { type NodeDescription, TaskAccessError } from "@waggle/swarm-state";
import { describeNode } from "./describe-node.ts";
import { textOf } from "./errors.ts";
import type { AgentLogger } from "./events.ts";
import type { Executor, ExecutorDescription } from "./executor.ts";

/** The executors of an agent. One that fails runs no tasks, but does not affect the others. */
export class ExecutorSet {
  readonly #executors: readonly Executor[];
  readonly #logger: AgentLogger;
  readonly #lastDescriptions = new Map<string, ExecutorDescription>();

  constructor(executors: readonly Executor[], logger: AgentLogger) {
    this.#executors = executors;
    this.#logger = logger;
  }

  /** Adds what the executors report to the description of a node. */
  describe(node: NodeDescription): NodeDescription {
    return describeNode(node, this.#executors, this.#lastDescriptions);
  }

  /** Calls `act` for all executors concurrently, and logs its errors. */
  async forEach(act: (executor: Executor) => Promise<void> | undefined): Promise<void> {
    const done = this.#executors.map(async (executor) => {
      try {
        await act(executor);
      } catch (error) {
        this.#logger.warn("an executor failed", { executor: executor.name, error: textOf(error) });
      }
    });
    await Promise.all(done);
  }

  /** Resolves to the access of the first executor that offers one. @throws TaskAccessError */
  async firstAccess<T>(
    request: (executor: Executor) => Promise<T | undefined> | undefined,
  ): Promise<T> {
    for (const executor of this.#executors) {
      const access = await request(executor);
      if (access !== undefined) return access;
    }
    throw new TaskAccessError("unavailable", "it has no Docker Engine");
  }
}
