/** Streams and environment of the command line. Tests pass their own. */
export interface CliIo {
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal;
  /** Asks the user for a yes. Absent without a terminal. */
  readonly confirm?: ((question: string) => Promise<boolean>) | undefined;
}

/** A variable of the environment. An empty one counts as unset. */
export function variable(env: CliIo["env"], name: string): string | undefined {
  return env[name] === "" ? undefined : env[name];
}
