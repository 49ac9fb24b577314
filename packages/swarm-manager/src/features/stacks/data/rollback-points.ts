// Which points in time `stack rollback --with-data` restores.
import type { View } from "@waggle/swarm-state";
import { POINTS_SINCE, understoodVersion } from "@waggle/swarm-state/internal";
import { precondition } from "../../../errors.ts";
import { volumesOf } from "../../../planner/volumes/users.ts";
import { pointNameOf } from "../../../rules/deployment-points.ts";
import { contentOf, deploymentsOf, requireStack } from "../../../rules/stack-members.ts";
import { exactTimeText } from "../../../rules/exact-time.ts";
import { durationText } from "../../../rules/words.ts";
import type { HistoryEntry } from "../../volumes/api.ts";
import { type HistoryAsker, historyOf } from "../../volumes/history.ts";
import type { DeployRequest } from "../api.ts";
import type { Proposal } from "../proposal.ts";

/** The data of a rollback. */
export interface RollbackData {
  readonly points: readonly HistoryEntry[];
  /** The volumes and paths of the revision that have no point from its time. */
  readonly unchanged: readonly string[];
}

/**
 * Asks the nodes for the last data that the restored revision had: the point that was taken before the next revision, or
 * else the last one before that began. `undefined` unless the request is a rollback with data.
 * @throws ControlError `failed-precondition` if no volume has one, or a node is silent.
 */
export async function rollbackDataOf(
  asker: HistoryAsker,
  view: View,
  request: Pick<DeployRequest, "name" | "withData">,
  { restores }: Pick<Proposal, "restores">,
): Promise<RollbackData | undefined> {
  if (request.withData !== true || restores === undefined) return undefined;
  const stack = requireStack(view, request.name);
  if (understoodVersion(view) < POINTS_SINCE)
    throw precondition(
      "a rollback with data needs this release on every manager. Nothing changed.",
    );
  const next = deploymentsOf(stack).find(({ number }) => number === restores.number + 1);
  if (next === undefined)
    throw precondition(
      `the revision after ${restores.number} is not in the history, so it is unknown when that ended. Nothing changed.`,
    );
  // Points have the time of the system. The clock of the state can be ahead of that.
  const { clock, systemClock = clock } = asker;
  const aheadMs = Math.max(0, (clock?.now() ?? 0) - (systemClock?.now() ?? 0));
  const span = { fromMs: restores.createdAtMs - aheadMs, toMs: next.createdAtMs - aheadMs };
  const names = contentOf(view, restores).services.flatMap(({ spec }) =>
    volumesOf(view, { id: view.byName("service", spec.name)?.id ?? "", spec }),
  );
  const found = await Promise.all(
    [...new Set(names)].sort().map(async (name) => {
      const history = await historyOf(asker, view, name);
      const point = lastPointOf(history.entries, span, pointNameOf(next.number));
      // Restoring only some of the volumes, or an older point than there is, would not be what the user has asked for.
      if (history.isIncomplete === true && point?.name !== pointNameOf(next.number))
        throw precondition(
          [`volume ${name} cannot go back now. Nothing changed.`, ...history.warnings].join(" "),
        );
      return { name, point };
    }),
  );
  const points = found.flatMap(({ point }) => point ?? []);
  if (points.length === 0)
    throw precondition(
      `no volume of stack ${stack.name} has a point in time from revision ${restores.number}, which ended at ${exactTimeText(span.toMs)}.` +
        " Nothing changed. Only volumes with `x-standby: { keep: … }` have points. See `swarm-node volume history NAME`, or roll back without --with-data.",
    );
  return { points, unchanged: found.filter(({ point }) => !point).map(({ name }) => name) };
}

/** `entries` are latest first. */
function lastPointOf(
  entries: readonly HistoryEntry[],
  { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
  wantedName: string,
): HistoryEntry | undefined {
  // A stack that was removed and deployed again repeats its numbers.
  const points = entries.filter(({ storeId, atMs = 0 }) => storeId !== undefined && atMs >= fromMs);
  return (
    points.findLast(({ name }) => name === wantedName) ??
    points.find(({ atMs = 0 }) => atMs <= toMs)
  );
}

/** What the rollback gives up, for its plan. */
export function rollbackDataWarnings({ points, unchanged }: RollbackData, nowMs: number): string[] {
  const restored = points.map(({ volume, id, name = id, atMs = nowMs }) => {
    const lost = durationText(Math.round((nowMs - atMs) / 1e3) * 1e3);
    return `Volume ${volume} goes back to the point ${name} of ${exactTimeText(atMs)}. All writes of the last ${lost} are given up. They are kept aside.`;
  });
  const left = unchanged.map(
    (name) =>
      `${name} has no point from that time, so its data stay as they are. An older image may refuse or damage them.`,
  );
  return [...restored, ...left];
}
