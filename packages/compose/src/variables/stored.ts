import type { VariableOverride } from "../model/project.ts";
import type { LoadOptions } from "../options.ts";

/** The variables that the swarm stores for a project, and the local values that win over them. */
export class StoredVariables {
  readonly values: ReadonlyMap<string, string>;
  readonly #shell: ReadonlyMap<string, string>;
  readonly #overrides = new Map<string, VariableOverride>();

  constructor(shell: ReadonlyMap<string, string>, values: LoadOptions["storedEnv"] = {}) {
    this.#shell = shell;
    this.values = new Map(Object.entries(values));
  }

  get overrides(): VariableOverride[] {
    return [...this.values.keys()].flatMap((name) => this.#overrides.get(name) ?? []);
  }

  /**
   * Records that the project refers to a variable. A shell value overrides the stored one only in
   * such references, not in an `env_file`.
   */
  noteReference(name: string): void {
    const value = this.#shell.get(name);
    if (value !== undefined) this.noteLocal(name, value);
  }

  /** Notes that the project uses this value of a file, or of the shell. */
  noteLocal(name: string, value: string, file?: string): void {
    if (value !== (this.values.get(name) ?? value) && !this.#overrides.has(name)) {
      this.#overrides.set(name, { name, file, isEmpty: value === "" });
    }
  }
}
