import type { Service, TerminalSize } from "@waggle/swarm-state";
import type { StackSpec } from "../stacks/api.ts";

/** How a one-off command differs from the tasks of its service. */
export interface OneOffCommand {
  /** Overrides the service's entry point, and then also drops the service's arguments. */
  readonly entrypoint?: readonly string[] | undefined;
  /** The arguments. If empty, the service's are used. */
  readonly args: readonly string[];
  /** `KEY=value`, on top of the service's variables. */
  readonly env: readonly string[];
  /** The user. If empty, the service's is used. */
  readonly user: string;
  /** The working directory. If empty, the service's is used. */
  readonly dir: string;
  readonly stdin: boolean;
  readonly tty: boolean;
  readonly size?: TerminalSize | undefined;
}

/** A command, and the service whose settings it gets. */
export interface OneOffRequest {
  readonly command: OneOffCommand;
  /** The complete name of the service. */
  readonly service: string;
  /**
   * For a service that is not deployed: a spec with only this service, and its networks, secrets
   * and configs.
   */
  readonly stack?: { readonly name: string; readonly spec: StackSpec } | undefined;
}

/**
 * One-off commands. Each is a job with the label `waggle.one-off`, and `id` is the id of that job.
 */
export interface OneOffWrites {
  /**
   * Creates a one-off command. Its task starts only when a client attaches to it. So a repeated
   * request does not run the command twice.
   */
  createOneOff(request: OneOffRequest): Promise<Service>;
  /** Renews the command's lease. The leader removes a command that was not renewed for 45 s. */
  renewOneOff(request: { readonly id: string }): Promise<void>;
  /**
   * Stops the command, and removes it with the networks, secrets and configs that only it needed.
   */
  removeOneOff(request: { readonly id: string }): Promise<void>;
}
