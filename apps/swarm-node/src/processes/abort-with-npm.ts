import { isRunning, listProcesses } from "./list-processes.ts";

const POLL_MS = 1_000;
const PACKAGE_MANAGER = /^(\S*\/)?(npm|npx|pnpm|yarn) |\/(npm|npx)-cli\.js /;

/**
 * Aborts when the `npm` that started this process exits, or any process between the two does.
 * Signals are not enough: npm forwards SIGTERM only to its shell, and nothing if it is killed.
 * Resolves once those ancestors are identified, and never rejects. An earlier exit goes unnoticed.
 */
export function abortWithNpm(interrupted: AbortController): Promise<void> {
  const watch = async (): Promise<void> => {
    const launchers = await findLaunchers();
    if (launchers.length === 0) return;
    const timer = setInterval(() => {
      void Promise.all(launchers.map(isRunning)).then((running) => {
        if (!running.includes(false)) return;
        clearInterval(timer);
        interrupted.abort();
      });
    }, POLL_MS).unref();
  };
  // If processes cannot be listed, only signals stop this one.
  return watch().catch(() => undefined);
}

/** The parent processes of this one, up to the nearest package manager. Empty if there is none. */
async function findLaunchers(): Promise<readonly number[]> {
  const entries = new Map((await listProcesses()).map((entry) => [entry.pid, entry]));
  const launchers: number[] = [];
  for (let entry = entries.get(process.ppid); entry; entry = entries.get(entry.parentPid)) {
    launchers.push(entry.pid);
    if (PACKAGE_MANAGER.test(`${entry.command} `)) return launchers;
  }
  return [];
}
