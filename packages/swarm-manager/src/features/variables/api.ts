import type { Variable } from "@waggle/swarm-state";

/**
 * Changes some variables of a stack. The others stay, so users who change different ones do not
 * undo each other's work.
 */
export interface VariableUpdate {
  readonly stack: string;
  readonly set: readonly Pick<Variable, "name" | "value">[];
  /** The variables to remove. Unknown names are ignored, so the request can be repeated. */
  readonly remove: readonly string[];
}

/** The reads of the control API for the variables of stacks. */
export interface VariableReads {
  /**
   * Lists a stack's variables with their values, sorted by name. Only for users who may deploy the
   * stack.
   */
  listVariables(stack: string): Promise<readonly Variable[]>;
  /** The names of the stacks that have variables, deployed or not. */
  listStacksWithVariables(): Promise<readonly string[]>;
  /**
   * Masks the stored variables and secrets of a task in lines of its output. Only for users who may
   * deploy its stack.
   */
  maskTaskOutput(request: {
    readonly id: string;
    readonly texts: readonly string[];
  }): Promise<readonly string[]>;
}

/** The writes of the control API for the variables of stacks. */
export interface VariableWrites {
  /** Updates the variables atomically. The stack need not exist, and no service changes. */
  updateVariables(request: VariableUpdate): Promise<void>;
}
