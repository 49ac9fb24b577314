// Chooses the recovery points that `stack rollback --with-data` restores.
import type { Deployment, Stack, View } from "@waggle/swarm-state";
import { type ControlError, precondition } from "../../../errors.ts";
import { volumesOf } from "../../../planner/volumes/consumers.ts";
import { exactTimeText } from "../../../rules/exact-time.ts";
import { contentOf, deploymentsOf, requireStack } from "../../../rules/stack-members.ts";
import type { HistoryEntry, VolumeHistory } from "../../volumes/api.ts";
import { type HistoryContext, fetchHistory, toSystemTime } from "../../volumes/history.ts";
import { mayLackDeployment } from "../../volumes/origins.ts";
import type { DeployRequest } from "../api.ts";
import type { Proposal } from "../proposal.ts";
import { endedRunsOf, momentSavedBy, sameCodeAs, type SavedData } from "./rollback-history.ts";
import { type ChosenPoint, isOneMoment, type RollbackData, timeOf } from "./rollback-data.ts";
import { requireWholeClusters } from "./whole-clusters.ts";

/** What the choice is made from. */
interface PointSearch {
  readonly context: HistoryContext;
  readonly stack: Stack;
  readonly target: Deployment;
  readonly sameCode: readonly Deployment[];
  /** The history of each volume of the target revision, by name. */
  readonly histories: ReadonlyMap<string, VolumeHistory>;
}

type Choice = Pick<RollbackData, "points" | "note">;

/**
 * Queries the nodes for the latest recovery point of the restored revision, or for the points that
 * the user has named. `undefined` unless the request is a rollback with data.
 * @throws ControlError `failed-precondition` if these are out of reach, or the user must choose.
 */
export async function chooseRollbackData(
  context: HistoryContext,
  view: View,
  request: Pick<DeployRequest, "name" | "withData" | "points">,
  { restores: target }: Pick<Proposal, "restores">,
): Promise<RollbackData | undefined> {
  if (request.withData !== true || target === undefined) return undefined;
  const stack = requireStack(view, request.name);
  const mounted = contentOf(view, target).services.flatMap(({ spec }) =>
    volumesOf(view, { id: view.byName("service", spec.name)?.id ?? "", spec }),
  );
  const names = [...new Set(mounted)].sort();
  const sameCode = sameCodeAs(view, stack, target);
  const asked = names.map(async (name) => [name, await fetchHistory(context, view, name)] as const);
  const search = { context, stack, target, sameCode, histories: new Map(await Promise.all(asked)) };
  const { points: named = [] } = request;
  const choice = named.length > 0 ? namedPoints(search, named) : latestMoment(search);
  const unchanged = names.filter((name) => !choice.points.some(({ volume }) => volume === name));
  requireWholeClusters(view, names, unchanged);
  return { ...choice, unchanged };
}

function latestMoment(search: PointSearch): Choice {
  const { stack, target, sameCode } = search;
  const runs = endedRunsOf(stack, target, sameCode);
  const [run] = runs;
  if (run === undefined) {
    const cause = `no kept deployment has replaced revision ${target.number}`;
    throw choiceRequiredError(search, cause, lastPointsOf(search, target));
  }
  const { deployment, next, lastMoment } = run;
  const { number } = deployment;
  const points = lastMoment
    ? pointsOfMoment(search, lastMoment)
    : lastPointsOf(search, deployment, next);
  if (points.length === 0 || (!lastMoment && !isWholeMoment(search, points))) {
    throw choiceRequiredError(
      search,
      `no point was taken when revision ${number} was replaced`,
      points,
    );
  }
  if (deployment.state !== "deployed" || points.some((point) => lacksJobs(search, point))) {
    throw choiceRequiredError(
      search,
      `the last data of revision ${number} may lack its migration`,
      points,
    );
  }
  const own = runs.find((each) => each.deployment.number === target.number)?.lastMoment;
  if (own === undefined || own === lastMoment) return { points };
  const note = `Revision ${target.number} ran again as revision ${number}, so these are its latest data. For the earlier ones, add --point ${own.name}.`;
  return { points, note };
}

/**
 * Whether ordinary points show one instant of a finished deployment, for all volumes that keep
 * points.
 */
function isWholeMoment({ histories }: PointSearch, points: readonly ChosenPoint[]): boolean {
  const withPoints = [...histories.values()].filter(({ entries }) =>
    entries.some(({ storeId }) => storeId !== undefined),
  );
  const isDeployed = points.every(({ entry }) => entry.origin?.isDeployed === true);
  return isDeployed && isOneMoment(points) && points.length === withPoints.length;
}

function namedPoints(search: PointSearch, names: readonly string[]): Choice {
  const { stack, target, sameCode } = search;
  const moments = deploymentsOf(stack).flatMap((each) => momentSavedBy(each) ?? []);
  const points = [...new Set(names)].flatMap((name) => {
    const moment = moments.find((each) => each.name === name);
    const found = moment
      ? pointsOfMoment(search, moment)
      : findPoints(search, (entry) => entry.id === name || entry.name === name);
    if (found.length > 0) return found;
    const warnings = [...search.histories.values()].flatMap((each) => each.warnings);
    throw refusal(`no volume of revision ${target.number} has the point ${name}`, warnings);
  });
  for (const point of points) {
    const { volume, entry } = point;
    if (points.some((other) => other !== point && other.volume === volume)) {
      throw refusal(`--point names two points of volume ${volume}`);
    }
    const hasRunOnIt = sameCode.some(({ number }) => number === entry.origin?.revision);
    if (!hasRunOnIt && lacksJobs(search, point)) {
      const cause = `the point ${entry.id} of ${volume} is from before the jobs of revision ${target.number}`;
      throw refusal(cause, [`It belongs to revision ${entry.origin?.revision}.`]);
    }
  }
  const mayLackMigration = points.some((point) => lacksJobs(search, point));
  const note = `These data may lack the migration of revision ${target.number}. A rollback runs no jobs.`;
  return mayLackMigration ? { points, note } : { points };
}

/**
 * Returns the recovery points that a deployment saved.
 *
 * @throws ControlError if one of its volumes no longer has its point.
 */
function pointsOfMoment(search: PointSearch, { name, volumes, has }: SavedData): ChosenPoint[] {
  const points = findPoints(search, (entry) => has(entry) && isOfStack(search, entry)).filter(
    ({ volume }) => volumes.includes(volume),
  );
  for (const [volume, history] of search.histories) {
    if (!volumes.includes(volume) || points.some((each) => each.volume === volume)) continue;
    requireComplete(volume, history);
    throw refusal(`volume ${volume} no longer has ${name}`, [
      `Choose other points in \`swarm-node volume history ${volume}\`, and name them with --point.`,
    ]);
  }
  return points;
}

/** The last ordinary point of each volume from the run of a deployment. */
function lastPointsOf(search: PointSearch, run: Deployment, next?: Deployment): ChosenPoint[] {
  for (const [volume, history] of search.histories) requireComplete(volume, history);
  const fromMs = toSystemTime(search.context, run.createdAtMs);
  // The next revision may have started while a copy was under way.
  const toMs = toSystemTime(search.context, next?.createdAtMs ?? Infinity);
  return findPoints(search, (entry) => {
    const { storeId, origin, atMs = 0 } = entry;
    const isOfRun = origin ? origin.revision === run.number : atMs >= fromMs;
    return storeId !== undefined && isOfStack(search, entry) && isOfRun && atMs <= toMs;
  });
}

/** The latest matching entry of each volume that has one. */
function findPoints(
  { histories }: PointSearch,
  matches: (entry: HistoryEntry) => boolean,
): ChosenPoint[] {
  return [...histories].flatMap(([volume, { entries }]) => {
    const entry = entries.find(matches);
    return entry === undefined ? [] : { volume, entry };
  });
}

/**
 * Whether a recovery point belongs to this instance of the stack. A stack that was removed and
 * deployed again repeats the names of its points.
 */
function isOfStack(
  { context, stack }: PointSearch,
  { origin, storeId, atMs = 0 }: HistoryEntry,
): boolean {
  if (storeId === undefined || origin?.stackId === stack.id) return true;
  return atMs >= toSystemTime(context, stack.createdAtMs);
}

/**
 * Whether the record of the point shows that no deployment of the target's code has run all its
 * jobs on it.
 */
function lacksJobs({ stack, sameCode }: PointSearch, { entry: { origin } }: ChosenPoint): boolean {
  if (origin?.stackId !== stack.id) return false;
  return sameCode.every(
    ({ state, jobsRanIn = [] }) =>
      state !== "deployed" || jobsRanIn.some((number) => mayLackDeployment(origin, number)),
  );
}

/**
 * Throws if the history is incomplete: a node that did not respond may store the right recovery
 * point.
 */
function requireComplete(volume: string, { isIncomplete, warnings }: VolumeHistory): void {
  if (isIncomplete !== true) return;
  throw refusal(`volume ${volume} cannot go back now`, [
    ...warnings,
    `Try again when that node answers, or name other points of \`swarm-node volume history ${volume}\` with --point.`,
  ]);
}

/**
 * Builds the error that makes the user choose. It lists the closest recovery points, and the
 * command that restores them.
 */
function choiceRequiredError(
  { stack, target }: PointSearch,
  cause: string,
  closest: readonly ChosenPoint[],
): ControlError {
  if (closest.length === 0) {
    return refusal(
      `no volume of stack ${stack.name} has a point in time from the last run of revision ${target.number}`,
      [
        "Only volumes with `x-standby: { keep: … }` have points.",
        "Name other points of `swarm-node volume history NAME` with --point, or roll back without --with-data.",
      ],
    );
  }
  const times = closest.map(({ volume, entry }) => `${volume} of ${exactTimeText(timeOf(entry))}`);
  const ids = [...new Set(closest.map(({ entry }) => entry.id))].join(" --point ");
  return refusal(`${cause}, so you must choose its data`, [
    `The latest are ${times.join(" and ")}.`,
    `To take these, run \`swarm-node stack rollback ${stack.name} ${target.number} --with-data --point ${ids}\`.`,
    "`swarm-node volume history NAME` lists the others.",
  ]);
}

function refusal(cause: string, advice: readonly string[] = []): ControlError {
  return precondition([`${cause}. Nothing changed.`, ...new Set(advice)].join(" "));
}
