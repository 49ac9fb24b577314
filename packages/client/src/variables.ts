import type { Connection } from "./connection.ts";
import { endpoints } from "./endpoints/table.ts";
import type { CallOptions } from "./options.ts";
import type { VariableJson, VariableUpdateJson } from "./types/variable.ts";

/**
 * The values that the managers store for the Compose files of a stack, which need not exist. Only
 * for users who may deploy it.
 */
export interface Variables {
  /** Sorted by name. */
  list(stack: string, options?: CallOptions): Promise<VariableJson[]>;
  /** The values by name, for the option `storedEnv` of `loadProject`. */
  values(stack: string, options?: CallOptions): Promise<Record<string, string>>;
  /**
   * Applies the changes atomically and idempotently. Services are unaffected until the next
   * deployment.
   */
  update(stack: string, changes: VariableUpdateJson, options?: CallOptions): Promise<void>;
}

export function createVariables(http: Connection): Variables {
  return {
    list: (stack, options) =>
      http.call(endpoints.listVariables, { ...options, params: { id: stack } }),
    values: (stack, options) =>
      http.call(endpoints.getVariableValues, { ...options, params: { id: stack } }),
    update: (stack, body, options) =>
      http.call(endpoints.updateVariables, { ...options, params: { id: stack }, body }),
  };
}
