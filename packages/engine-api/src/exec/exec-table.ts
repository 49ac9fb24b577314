import { randomBytes } from "node:crypto";
import type { Exec, ExecCommand, Task, TerminalSize } from "@waggle/swarm-state";
import { EngineApiError } from "../errors.ts";
import { EXECS_MAX } from "../limits.ts";

/** A command for a task, from its creation until some time after its end. */
export interface ExecInstance {
  readonly id: string;
  readonly task: Task;
  readonly command: ExecCommand;
  /** The user that created it. */
  readonly user: string | undefined;
  state: "created" | "running" | "ended";
  /** The latest terminal size that the client has sent. */
  size: TerminalSize | undefined;
  /** Set while the command runs on its node. */
  exec?: Exec | undefined;
  exitCode?: number;
}

/** The commands that were created through this API. Other managers do not know them. */
export class ExecTable {
  /** Oldest first. */
  readonly #instances = new Map<string, ExecInstance>();

  /**
   * Registers a new exec instance.
   *
   * @throws EngineApiError 503 if too many commands are running.
   */
  add(task: Task, command: ExecCommand, user?: string): ExecInstance {
    if (this.#instances.size >= EXECS_MAX) this.#forgetOne();
    const id = randomBytes(32).toString("hex");
    const instance: ExecInstance = {
      id,
      task,
      command,
      user,
      state: "created",
      size: command.size,
    };
    this.#instances.set(id, instance);
    return instance;
  }

  get(id: string): ExecInstance | undefined {
    return this.#instances.get(id);
  }

  /**
   * Records the end. The instance becomes the newest, so that its client can still read the exit
   * code.
   */
  end(instance: ExecInstance, exitCode: number): void {
    Object.assign(instance, { state: "ended", exec: undefined, exitCode });
    this.#instances.delete(instance.id);
    this.#instances.set(instance.id, instance);
  }

  #forgetOne(): void {
    for (const { id, state } of this.#instances.values()) {
      if (state !== "running" && this.#instances.delete(id)) return;
    }
    throw new EngineApiError(
      503,
      `${EXECS_MAX} commands already run through this manager. Nothing changed: try again later, or use another manager`,
    );
  }
}
