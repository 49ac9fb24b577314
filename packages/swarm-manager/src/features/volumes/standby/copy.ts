import type { CopyRequest, CopyResult, Node, Volume, VolumeCopies } from "@waggle/swarm-state";
import { copyVolumes } from "@waggle/swarm-state/internal";
import { STANDBY_SILENCE_MS } from "../limits.ts";
import { failed } from "../moving.ts";
import { copiedOf } from "./fields.ts";
import { type StandbyRun, whileAdvancing } from "./run.ts";

/** A copy that has arrived in its store. */
export interface ArrivedCopy extends CopyResult {
  readonly sentBytes: number;
}

/** Sends the changes of the group's volumes to a store. @throws TaskAccessError */
export function copyGroup(
  run: StandbyRun,
  nodes: { readonly source: Node; readonly target: Node },
  options: Pick<CopyRequest, "storeId" | "maxPauseMs" | "isThorough" | "keepMs" | "name">,
): Promise<ArrivedCopy> {
  const { systemClock, open, group } = run;
  const isRestored = ({ standby, sinceMs }: Volume): boolean =>
    standby?.copy?.storeId === options.storeId && standby.copy.source?.sinceMs !== sinceMs;
  const request: CopyRequest = {
    ...options,
    names: group.created.map(({ name }) => name),
    known: copiedOf(group.created),
    restored: group.created.filter(isRestored).map(({ name }) => name),
    nowMs: systemClock.now(),
    isTemporary: false,
  };
  // The source sends nothing while the tasks are paused.
  return whileAdvancing(run, STANDBY_SILENCE_MS + options.maxPauseMs, async (signal, progress) => {
    const source = open(nodes.source, signal).copies;
    const target = open(nodes.target, signal).copies;
    if (source === undefined || target === undefined)
      throw failed("this manager cannot copy volumes");
    if (nodes.source.id === nodes.target.id)
      return { ...(await target.copyHere(request, progress)), sentBytes: 0 };
    let sentBytes = 0;
    // The store is inspected first, which can take seconds. A point must not seem older than it is.
    const receive: VolumeCopies["receive"] = (_request, ...rest) =>
      target.receive({ ...request, nowMs: systemClock.now() }, ...rest);
    const result = await copyVolumes(
      { source, target: { ...target, receive } },
      request,
      (bytes) => {
        sentBytes += bytes;
        progress();
      },
    );
    return { ...result, sentBytes };
  });
}
