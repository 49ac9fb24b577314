import { type Connection, pathOf } from "./connection.ts";
import { commonCalls } from "./objects.ts";
import type { CallOptions } from "./options.ts";
import type { ExplanationJson } from "./types/diagnosis.ts";
import type { DeployRequestJson, RevisionJson, StackJson, StackPlanJson } from "./types/stack.ts";

/** Longer than the managers wait for the services of a stack to stop. */
const REMOVAL_TIMEOUT_MS = 660_000;

/** Applications that the managers deploy as a whole. `name` is the complete name of a stack. */
export interface Stacks {
  /** Stacks that only `docker stack deploy` has deployed have no revisions, and are not listed. */
  list(options?: CallOptions): Promise<StackJson[]>;
  inspect(name: string, options?: CallOptions): Promise<StackJson>;
  /** The revisions that are kept, oldest first. */
  history(name: string, options?: CallOptions): Promise<RevisionJson[]>;
  /** Says what `deploy` would do, and fails where it would fail. */
  plan(name: string, request: DeployRequestJson, options?: CallOptions): Promise<StackPlanJson>;
  /**
   * Deploys a spec, or rolls back. Resolves when the revision is stored; `inspect` shows its progress. Without any
   * change it returns the present revision. So a request with a spec or a revision can be repeated.
   */
  deploy(name: string, request: DeployRequestJson, options?: CallOptions): Promise<RevisionJson>;
  /**
   * Removes the services, networks, secrets and configs, also those of `docker stack deploy`. Volumes stay. A service is
   * removed when those that depend on it have stopped, so the default timeout is 11 minutes.
   */
  remove(name: string, options?: CallOptions): Promise<void>;
  /** Says what a deployment waits for, or why it failed. */
  explain(name: string, options?: CallOptions): Promise<ExplanationJson>;
}

export function createStacks(http: Connection): Stacks {
  const { list, inspect, remove, explain } = commonCalls<StackJson>(http, "/stacks");
  const path = (name: string, action: string): string => `${pathOf("/stacks", name)}/${action}`;
  return {
    list,
    inspect,
    remove: (name, options) =>
      remove(name, { ...options, timeoutMs: options?.timeoutMs ?? REMOVAL_TIMEOUT_MS }),
    explain,
    history: (name, options) => http.json("GET", path(name, "history"), options),
    plan: (name, body, options) => http.json("POST", path(name, "plan"), { ...options, body }),
    deploy: (name, body, options) => http.json("POST", path(name, "deploy"), { ...options, body }),
  };
}
