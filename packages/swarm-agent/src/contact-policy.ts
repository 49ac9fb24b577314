import { hasEnded } from "@waggle/swarm-state";
import type { Dependencies } from "./dependencies/dependencies.ts";
import type { AgentEvent, AgentLogger } from "./events.ts";
import type { IsolationDetector } from "./isolation/isolation-detector.ts";
import type { AgentOptions } from "./options.ts";
import type { StatusReporter } from "./session/status-reporter.ts";
import type { Worker } from "./worker/worker.ts";

export interface ContactPolicyOptions extends Pick<
  AgentOptions,
  "tasksWhenRemoved" | "resumeTasks" | "isCutOff"
> {
  /** `undefined` until the agent has started. */
  readonly worker: () => Worker | undefined;
  readonly dependencies: Dependencies;
  readonly reporter: StatusReporter;
  readonly isolation: IsolationDetector;
  readonly logger: AgentLogger;
  /** Aborted when the agent stops. */
  readonly signal: AbortSignal;
}

/** Decides what happens to the tasks when the managers are lost, return, or remove this node. */
export class ContactPolicy {
  /** Whether the managers no longer know this node. */
  isRemoved = false;
  readonly #options: ContactPolicyOptions;

  constructor(options: ContactPolicyOptions) {
    this.#options = options;
  }

  handle(event: AgentEvent): void {
    const { worker, dependencies, reporter, isolation } = this.#options;
    if (event.type === "session:opened") {
      this.isRemoved = false;
    } else if (event.type === "session:refused" && event.fatal && !this.isRemoved) {
      this.isRemoved = true;
      void this.#leaveSwarm(event.reason);
    } else if (event.type === "managers:lost") {
      const { resumeTasks = "none", isCutOff = () => false } = this.#options;
      void dependencies.restore("disk");
      reporter.pause();
      worker()?.beginRestarts({ resumeTasks, isCutOff, contact: isolation });
    } else if (event.type === "managers:returned") {
      worker()?.endRestarts();
      reporter.resume();
    }
  }

  /**
   * Stops all tasks after the managers have removed this node, since other nodes run their
   * replacements. Task logs are kept. Then removes the swarm's networks and secrets, for which this
   * node gets no more updates.
   */
  async #leaveSwarm(reason: string): Promise<void> {
    const { dependencies, tasksWhenRemoved, logger, signal } = this.#options;
    const worker = this.#options.worker();
    dependencies.deleteStored();
    if (tasksWhenRemoved === "keep") return;
    logger.warn("stopping all tasks, because this node is not part of the swarm any more", {
      reason,
      tasks: worker?.statuses().filter((task) => !hasEnded(task)).length ?? 0,
    });
    // Tasks without a record may run too, and no assignments will come that reveal them.
    worker?.expectNoOthers();
    worker?.giveUpAll();
    await worker?.stopAll();
    if (this.isRemoved && !signal.aborted) dependencies.removeAll();
  }
}
