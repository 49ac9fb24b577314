import type { Environment } from "@waggle/client/internal";

/** Long work prints a line this often. */
const PROGRESS_INTERVAL_MS = 10_000;

/** The environment that the calling program provides to a command. */
export interface Session {
  /** The name of the swarm's context. */
  readonly context: string;
  readonly env: Environment;
  readonly signal: AbortSignal;
  /** Prints a line for the user. */
  readonly say: (line: string) => void;
  /** Asks a yes-or-no question. Absent without a terminal. */
  readonly confirm?: ((question: string) => Promise<boolean>) | undefined;
  /** Prompts for a password. Absent without a terminal. */
  readonly askPassword?: ((prompt: string) => Promise<string>) | undefined;
}

/** Periodically prints the result of `describe` until `work` has finished. */
export async function withProgress<T>(
  { say }: Pick<Session, "say">,
  describe: () => string,
  work: Promise<T>,
): Promise<T> {
  const timer = setInterval(() => say(`  ${describe()}`), PROGRESS_INTERVAL_MS);
  return work.finally(() => clearInterval(timer));
}
