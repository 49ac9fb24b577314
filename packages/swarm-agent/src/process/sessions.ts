import { SESSION_INDEX_FRESH_MS } from "./limits.ts";

/** The processes of a machine. */
export interface ProcessSource {
  list(): Promise<readonly number[]>;
  /** The pid that the kernel has assigned last. Pids rise, and begin again at a limit. */
  lastPid(): Promise<number>;
  /** `NaN` if the process has ended or is hidden. */
  sessionOf(pid: number): Promise<number>;
  /** Monotonic milliseconds. */
  now(): number;
}

/**
 * Returns a function that finds the processes of a session. They may have ended or left it since.
 *
 * A process enters a session only when it is created, or by starting its own. So each one is read once, and the cost of
 * a call follows the new processes, not all of the machine. Calls at the same time share one pass.
 */
export function createSessionIndex(source: ProcessSource): (id: number) => Promise<number[]> {
  let known = { sessions: new Map<number, number>(), lastPid: 0, atMs: -Infinity };
  let pass: Promise<void> | undefined;

  const update = async (): Promise<void> => {
    const atMs = source.now();
    const lastPid = await source.lastPid();
    const isFresh = atMs - known.atMs < SESSION_INDEX_FRESH_MS;
    const sessions = new Map<number, number>();
    for (const pid of await source.list()) {
      const isSame = isFresh && !isAssignedBetween(pid, known.lastPid, lastPid);
      const session = isSame ? known.sessions.get(pid) : undefined;
      sessions.set(pid, session ?? (await source.sessionOf(pid)));
    }
    known = { sessions, lastPid, atMs };
  };

  return async (id) => {
    await (pass ??= update().finally(() => (pass = undefined)));
    // The first process may have been read before it started the session.
    const pids = [id];
    for (const [pid, session] of known.sessions) if (session === id && pid !== id) pids.push(pid);
    return pids;
  };
}

function isAssignedBetween(pid: number, after: number, last: number): boolean {
  return after <= last ? pid > after && pid <= last : pid > after || pid <= last;
}
