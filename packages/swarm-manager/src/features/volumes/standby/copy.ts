import type {
  CopyBarrier,
  CopyRequest,
  CopyResult,
  Node,
  Volume,
  VolumeCopies,
} from "@waggle/swarm-state";
import { COPY_BARRIERS, copyVolumes } from "@waggle/swarm-state/internal";
import { currentOrigin } from "../origins.ts";
import { copiedVolumesOf } from "./fields.ts";
import type { CoordinatedCopy } from "./copy-coordinator.ts";
import { type StandbyRun, withStallTimeout } from "./run.ts";

/** A standby copy ends if a node makes no progress for this time, beyond the longest pause. */
const STANDBY_STALL_TIMEOUT_MS = 60_000;

/** A copy that has arrived in its store. */
export interface ArrivedCopy extends CopyResult {
  readonly sentBytes: number;
}

/** Sends the changes of the group's volumes to a copy store. @throws TaskAccessError */
export function copyGroup(
  run: StandbyRun,
  nodes: { readonly source: Node; readonly target: Node },
  options: Pick<CopyRequest, "storeId" | "maxPauseMs" | "isThorough" | "keepMs" | "name">,
  moment?: CoordinatedCopy,
): Promise<ArrivedCopy> {
  const { store, systemClock, open, group } = run;
  const isRestored = ({ standby, sinceMs }: Volume): boolean =>
    standby?.copy?.storeId === options.storeId && standby.copy.source?.sinceMs !== sinceMs;
  const request: CopyRequest = {
    ...options,
    names: group.created.map(({ name }) => name),
    known: copiedVolumesOf(group.created),
    restored: group.created.filter(isRestored).map(({ name }) => name),
    origin: currentOrigin(store.view(), group.created),
    ...(moment?.id !== undefined && { moment: moment.id, mustPause: moment.mustPause }),
    nowMs: systemClock.now(),
    isTemporary: false,
  };
  // The source sends nothing while the tasks are paused.
  return withStallTimeout(
    run,
    STANDBY_STALL_TIMEOUT_MS + options.maxPauseMs,
    async (signal, progress) => {
      const source = open(nodes.source, signal).copies;
      const { copies: target, copyFrom } = open(nodes.target, signal);
      const direct = copyFrom?.bind(undefined, nodes.source);
      const now = (): number => systemClock.now();
      let sentBytes = 0;
      const count = (bytes: number): void => {
        sentBytes += bytes;
        progress();
      };
      const [result] = await Promise.all([
        nodes.source.id === nodes.target.id
          ? target.copyHere(request, progress)
          : copyVolumes({ source, target, direct, now }, request, count),
        moment &&
          leadThroughBarriers(source, request, (at) => moment.waitAtBarrier(run, at, signal)),
      ]);
      return { ...result, sentBytes };
    },
  );
}

async function leadThroughBarriers(
  source: VolumeCopies,
  { storeId, moment }: CopyRequest,
  meetOthers: (barrier: CopyBarrier) => Promise<void>,
): Promise<void> {
  if (moment === undefined) return;
  let pass: CopyBarrier | undefined;
  for (const until of COPY_BARRIERS) {
    await source.advance({ storeId, moment, pass, until });
    await meetOthers(until);
    pass = until;
  }
  await source.advance({ storeId, moment, pass });
}
