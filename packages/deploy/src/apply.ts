import { userInfo } from "node:os";
import {
  type Client,
  type DeployRequestJson,
  type HazardJson,
  isClientError,
  type RevisionJson,
  type RevisionSourceJson,
  type StackPlanJson,
} from "@waggle/client";
import type { Environment } from "@waggle/client/internal";
import { commitOrderHazards } from "./commit-order.ts";
import { type Deployment, createDeployment, repeatWhileDown } from "./deployment.ts";
import { aborted, DeployError } from "./errors.ts";
import { createWatch, followRevision } from "./follow.ts";
import { codesOf } from "./hazards.ts";
import type { DeployOptions, RollbackOptions } from "./options.ts";
import type { PreparedFolders, VolumeSeeder } from "./volumes/volume-seeder.ts";

/** A deployment or a rollback that has succeeded. */
export interface DeployResult {
  readonly stack: string;
  readonly plan: StackPlanJson;
  /** The number of the stack's revision. Absent after a dry run. */
  readonly revision?: number;
}

/**
 * Returns a stack to an earlier revision, and waits until all services are ready. Data in volumes
 * stay as they are, except with `withData`.
 * @throws DeployError; ClientError if a request fails.
 */
export function rollBackStack(
  client: Client,
  stack: string,
  options: RollbackOptions = {},
): Promise<DeployResult> {
  const { points = [] } = options;
  const request = {
    Revision: options.revision,
    ...(options.withData === true && { WithData: true }),
    ...(points.length > 0 && { Points: points }),
  };
  return applyToStack(createDeployment(client, stack, options), request, options);
}

/**
 * Plans a request, asks for confirmation, submits it, and waits until the stack is healthy.
 * @throws DeployError
 */
export async function applyToStack(
  deployment: Deployment,
  given: DeployRequestJson,
  options: DeployOptions & {
    readonly data?: VolumeSeeder;
    readonly source?: RevisionSourceJson | undefined;
    /** The folder from which `source` was read. */
    readonly directory?: string;
    /** The hazards that the managers cannot see. They are decided together with the plan's. */
    readonly ownHazards?: readonly HazardJson[];
    /** Uploads what must not be sent before the user has agreed to the plan. */
    readonly uploadRest?: () => Promise<void>;
  },
): Promise<DeployResult> {
  const { stack, dryRun, emit, signal, env } = deployment;
  const { force = false, detach = false, confirm, data, source } = options;
  const request = force ? { ...given, Force: true } : given;
  const planned = await planWhenIdle(deployment, request);
  const skipsPoint = options.withoutPoint === true;
  const plan = skipsPoint ? { ...planned, Point: undefined } : planned;
  emit({ type: "planned", plan, revisionSource: plan.Restores?.Source ?? source });
  const prepared = await planFolders(deployment, plan, data);
  const { folders, newPaths = [], execute } = prepared;
  const { Hazards: hazards = [] } = plan;
  await deployment.requireAccepted([
    ...(await hazardsOfCommit(deployment, plan, source?.Commit, options.directory)),
    ...prepared.hazards,
    ...(options.ownHazards ?? []),
    ...hazards,
  ]);
  if (dryRun) return { stack, plan };
  const needsConfirmation =
    force || request.WithData === true || plan.Changes.length + folders.fills.length > 0;
  if (needsConfirmation && confirm !== undefined && !(await confirm(plan))) {
    throw new DeployError("declined", "the plan was not applied. Nothing changed.");
  }
  await options.uploadRest?.();
  await execute();
  if (signal.aborted) throw aborted();
  // With the version, the request is safe to repeat.
  const submitted = {
    ...request,
    ...(hazards.length > 0 && { Accept: codesOf(hazards) }),
    ...(newPaths.length > 0 && { NewPaths: newPaths }),
    ...(skipsPoint && { WithoutPoint: true }),
    Version: plan.Version,
    Author: authorOf(env),
    // Managers from before hazards refuse a source with a date.
    Source: plan.Hazards === undefined ? source && { ...source, CommittedAtMs: undefined } : source,
  };
  const revision = (await submitUnlessSuperseded(deployment, submitted))?.Number;
  if (revision === undefined) return applyToStack(deployment, given, options);
  if (revision === plan.Version && differs(source, plan.Present?.Source)) {
    const message = `nothing changed, so revision ${revision} keeps its commit and its message`;
    emit({ type: "notice", subject: stack, message });
  }
  emit({ type: "submitted", revision });
  if (!detach) await followRevision(deployment, revision, plan.Point);
  return { stack, plan, revision };
}

/** The managers have no repository, so only this machine can compare the commits. */
async function hazardsOfCommit(
  deployment: Deployment,
  { Present: current, Changes: changes }: StackPlanJson,
  commit: string | undefined,
  directory: string | undefined,
): Promise<HazardJson[]> {
  if (changes.length === 0 || !current || commit === undefined || directory === undefined) {
    return [];
  }
  return commitOrderHazards(deployment, { directory, commit, current });
}

/**
 * Waits until no other deployment of the stack is in progress, and reports how far that is. Then
 * resolves to the plan.
 */
async function planWhenIdle(
  deployment: Deployment,
  request: DeployRequestJson,
): Promise<StackPlanJson> {
  const { client, stack: name, dryRun, emit } = deployment;
  for (;;) {
    const plan = await repeatWhileDown(deployment, () => client.stacks.plan(name, request));
    if (plan.WaitsFor === undefined || dryRun) return plan;
    emit({ type: "waiting", revision: plan.WaitsFor });
    await createWatch(deployment, { isOwn: false }).untilEnded(plan.WaitsFor);
  }
}

/** Reports what happens to the folders of the project, and the warnings of the plan. */
async function planFolders(
  { emit }: Deployment,
  plan: StackPlanJson,
  data: VolumeSeeder | undefined,
): Promise<PreparedFolders> {
  try {
    const none = { folders: { fills: [] }, hazards: [], execute: () => Promise.resolve() };
    const prepared = (await data?.plan(plan)) ?? none;
    emit({ type: "data-planned", plan, folders: prepared.folders });
    return prepared;
  } finally {
    // Also after an error: a warning can explain why a volume has no node.
    for (const message of plan.Warnings) emit({ type: "warning", message });
  }
}

/**
 * Submits the request. Resolves to `undefined` if another deployment has started since the plan;
 * the spec then needs a new plan.
 */
async function submitUnlessSuperseded(
  deployment: Deployment,
  request: DeployRequestJson,
): Promise<RevisionJson | undefined> {
  const { client, stack: name, emit } = deployment;
  let attempts = 0;
  try {
    return await repeatWhileDown(deployment, () => {
      attempts++;
      return client.stacks.deploy(name, request);
    });
  } catch (error) {
    // After a lost response, the newer revision may be that of this request.
    const isRefused = attempts === 1 && isClientError(error) && error.status < 500;
    if (!isRefused || request.Spec === undefined) throw error;
    const stack = await client.stacks.inspect(name).catch(() => undefined);
    if (stack === undefined || stack.Revision.Number === request.Version) throw error;
    emit({ type: "overtaken", revision: stack.Revision.Number });
    return undefined;
  }
}

function differs(own: RevisionSourceJson | undefined, stored: RevisionSourceJson = {}): boolean {
  return own !== undefined && (own.Commit !== stored.Commit || own.Message !== stored.Message);
}

function authorOf(env: Environment): string {
  try {
    return env["SUDO_USER"] ?? userInfo().username;
  } catch {
    // Users of containers often have no entry in /etc/passwd.
    return "";
  }
}
