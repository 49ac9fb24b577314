import type { Connection } from "./connection.ts";
import { endpoints } from "./endpoints/table.ts";
import type { CallOptions } from "./options.ts";
import type { ExplanationJson } from "./types/diagnosis.ts";
import type { DeployRequestJson, RevisionJson, StackJson, StackPlanJson } from "./types/stack.ts";

/** Longer than the managers wait for the services of a stack to stop. */
const REMOVAL_TIMEOUT_MS = 660_000;

/** Applications that the managers deploy as a whole. `name` is the complete name of a stack. */
export interface Stacks {
  /**
   * Lists the stacks that have revisions. Stacks deployed only with `docker stack deploy` have
   * none.
   */
  list(options?: CallOptions): Promise<StackJson[]>;
  inspect(name: string, options?: CallOptions): Promise<StackJson>;
  /** The revisions that are kept, oldest first. */
  history(name: string, options?: CallOptions): Promise<RevisionJson[]>;
  /** Explains what `deploy` would do, and fails where it would fail. */
  plan(name: string, request: DeployRequestJson, options?: CallOptions): Promise<StackPlanJson>;
  /**
   * Deploys a spec, or rolls back. Resolves when the revision is stored; `inspect` shows its
   * progress. Without any change it returns the current revision. So a request with a spec or a
   * revision can be repeated.
   */
  deploy(name: string, request: DeployRequestJson, options?: CallOptions): Promise<RevisionJson>;
  /**
   * Removes the services, networks, secrets and configs, including those of `docker stack deploy`.
   * Volumes stay. A service is removed when those that depend on it have stopped, so the default
   * timeout is 11 minutes.
   */
  remove(name: string, options?: CallOptions): Promise<void>;
  /** Explains what a deployment waits for, or why it failed. */
  explain(name: string, options?: CallOptions): Promise<ExplanationJson>;
}

export function createStacks(http: Connection): Stacks {
  return {
    list: (options = {}) => http.call(endpoints.listStacks, options),
    inspect: (name, options) =>
      http.call(endpoints.inspectStack, { ...options, params: { id: name } }),
    remove: (name, options) =>
      http.call(endpoints.removeStack, {
        ...options,
        params: { id: name },
        timeoutMs: options?.timeoutMs ?? REMOVAL_TIMEOUT_MS,
      }),
    explain: (name, options) =>
      http.call(endpoints.explainStack, { ...options, params: { id: name } }),
    history: (name, options) =>
      http.call(endpoints.listRevisions, { ...options, params: { id: name } }),
    plan: (name, body, options) =>
      http.call(endpoints.planStack, { ...options, params: { id: name }, body }),
    deploy: (name, body, options) =>
      http.call(endpoints.deployStack, { ...options, params: { id: name }, body }),
  };
}
