// The jobs whose effects a failover or a restore has taken out of the data, such as a migration.
import type { RevisionSpec, Stack, StackService, View } from "@waggle/swarm-state";
import { runsImmediately } from "../../../control/methods/service.ts";
import { deploymentOfRun } from "../../../rules/revision-runs.ts";
import { contentOf, dependenciesOf, deploymentsOf } from "../../../rules/stack-members.ts";
import { servicesOf } from "../../volumes/views.ts";
import { hasReached, summarizeTasks } from "../task-summary.ts";

/** A run of a job that the data of a volume may lack. */
export interface UndoneJob {
  readonly job: string;
  /** The deployment in which it ran. */
  readonly revision: number;
  readonly volume: string;
}

/** The undone runs that the services of the stack's latest deployment rely on. */
export function undoneJobsOf(view: View, stack: Stack): UndoneJob[] {
  const { rollbackTo } = stack.deployment;
  const content = contentOf(view, stack.deployment);
  const { jobsRanIn = [] } = deploymentsOf(stack).find(({ number }) => number === rollbackTo) ?? {};
  return content.services.flatMap((wanted) => {
    const last = undoneRunOf(view, stack, content, wanted);
    if (rollbackTo === undefined) return last ?? [];
    // A rollback relies on the runs of its target, unless the job has succeeded on the data since.
    const undone = undoneRunsOf(view, stack, content, wanted);
    const needed = undone.findLast(({ revision }) => jobsRanIn.includes(revision));
    if (needed === undefined) return [];
    return last === undefined && hasCompleted(view, needed.job) ? [] : needed;
  });
}

/** The job's last run, if that was undone. */
export function undoneRunOf(
  view: View,
  stack: Stack,
  content: RevisionSpec,
  wanted: StackService,
): UndoneJob | undefined {
  const job = view.byName("service", wanted.spec.name);
  const number = job && deploymentOfRun(stack, job);
  return undoneRunsOf(view, stack, content, wanted).find(({ revision }) => revision === number);
}

/** Each deployment that a volume of the job lacks, whether the job ran in it or not. */
function undoneRunsOf(
  view: View,
  { id }: Stack,
  content: RevisionSpec,
  wanted: StackService,
): UndoneJob[] {
  if (!runsImmediately(wanted.spec)) return [];
  return [...view.list("volume")].flatMap(({ name, restoredFrom }) => {
    const { undone = [] } = restoredFrom?.stackId === id ? restoredFrom : {};
    if (undone.length === 0 || !mayWriteTo(view, content, wanted, name)) return [];
    return undone.map((revision) => ({ job: wanted.spec.name, revision, volume: name }));
  });
}

function hasCompleted(view: View, name: string): boolean {
  const job = view.byName("service", name);
  return job !== undefined && hasReached(summarizeTasks(view, job), "completed");
}

/**
 * Whether the job mounts the volume, or depends on a service that does. A job that depends on no
 * server may write to any volume of its stack.
 */
function mayWriteTo(
  view: View,
  { services }: RevisionSpec,
  job: StackService,
  volume: string,
): boolean {
  const needed = dependenciesOf(services, job.spec.name);
  const named = services.filter(({ spec }) => needed.has(spec.name));
  const candidates = named.some(({ spec }) => !runsImmediately(spec)) ? [job, ...named] : services;
  const mounting = new Set(servicesOf(view, volume).map(({ spec }) => spec.name));
  return candidates.some(({ spec }) => mounting.has(spec.name));
}
