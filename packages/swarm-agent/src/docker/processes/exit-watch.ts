import { type FSWatcher, watch } from "node:fs";
import { join } from "node:path";
import { findControlGroup, readGroupMounts } from "../../system/control-group.ts";
import { readKernelFileNow } from "../../system/files.ts";
import { readProc, readProcNow } from "../../system/processes.ts";
import type { ExitPoll } from "./exit-poll.ts";
import type { ContainerPid } from "./local-processes.ts";

/**
 * Calls `onExit` at most once, when the main process of a container has ended. The Engine reports
 * that only after it has taken down the container's networks. Returns a function that ends the
 * watch.
 *
 * The kernel signals when a control group of version 2 becomes empty. `poll` watches the process
 * until that is set up, and wherever it fails.
 */
export function watchExit(
  main: ContainerPid,
  poll: Pick<ExitPoll, "watch">,
  onExit: () => void,
): () => void {
  let isOver = false;
  let watcher: FSWatcher | undefined;
  let stopPolling: (() => void) | undefined;
  const stop = (): void => {
    isOver = true;
    watcher?.close();
    stopPolling?.();
  };
  const report = (): void => {
    if (isOver) return;
    stop();
    onExit();
  };
  const usePoll = (): void => {
    watcher?.close();
    if (!isOver) stopPolling ??= poll.watch(main.pid, report);
  };
  const check = async (eventsFile: string): Promise<void> => {
    if (readKernelFileNow(eventsFile).includes("populated 1")) return;
    // A privileged process can also leave its group. One that exits keeps its entry in `/proc`.
    const groups = await readProc(main.pid, "cgroup");
    if (groups === "" || groupOf(groups, main) !== undefined) report();
    else usePoll();
  };
  const useEvents = async (): Promise<void> => {
    const group = groupOf(await readProc(main.pid, "cgroup"), main);
    if (isOver || group === undefined || !isInit(main.pid)) return;
    const eventsFile = join(group, "cgroup.events");
    const onEvent = (): void => void check(eventsFile).catch(usePoll);
    // This throws at the system's limits for inotify.
    watcher = watch(eventsFile, { persistent: false }, onEvent).on("error", usePoll);
    stopPolling?.();
    stopPolling = undefined;
    onEvent();
  };
  usePoll();
  useEvents().catch(usePoll);
  return stop;
}

function groupOf(groups: string, { containerId }: ContainerPid): string | undefined {
  return findControlGroup(readGroupMounts(), groups, containerId);
}

/** Whether the process is the first of its pid namespace, so that all others end with it. */
function isInit(pid: number): boolean {
  return /^NSpid:.*\s1$/m.test(readProcNow(pid, "status"));
}
