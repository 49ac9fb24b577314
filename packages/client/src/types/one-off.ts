import type { Optional } from "./common.ts";
import type { StackSpecJson } from "./stack.ts";

/**
 * A one-off command, and the service whose image, variables, secrets, configs, networks and volumes
 * it gets.
 */
export type OneOffConfigJson = {
  /** The complete name, such as `shop_web`. */
  readonly Service: string;
} & Optional<{
  /**
   * For a service that is not deployed: a spec with only this service, and its networks, secrets
   * and configs.
   */
  Stack: StackSpecJson;
  /** Replaces the entry point, and drops the service's arguments. An empty list removes it. */
  Entrypoint: readonly string[];
  /** Default: the service's arguments. */
  Cmd: readonly string[];
  /** `KEY=value`, on top of the service's variables. */
  Env: readonly string[];
  User: string;
  WorkingDir: string;
  AttachStdin: boolean;
  Tty: boolean;
  /** Rows and columns. */
  ConsoleSize: readonly [number, number];
}>;

/** The response of `POST /one-offs`: the job that runs the command. */
export interface OneOffCreatedJson {
  readonly ID: string;
  readonly Name: string;
}
