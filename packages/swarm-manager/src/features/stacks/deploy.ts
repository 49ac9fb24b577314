import type {
  Deployment,
  Revision,
  RevisionSpec,
  Stack,
  Transaction,
  View,
} from "@waggle/swarm-state";
import { swarmStateVersion } from "@waggle/swarm-state/internal";
import type { ControlContext } from "../../control/method.ts";
import { ControlError, precondition } from "../../errors.ts";
import { withFork } from "../../explain/fork.ts";
import { deepEqual } from "../../internal/deep-equal.ts";
import { contentOf, deploymentsOf, findStack } from "../../rules/stack-members.ts";
import type { DeployRequest } from "./api.ts";
import { type LocatedData, locateData } from "./data/locate.ts";
import { pinAhead } from "./data/pin-ahead.ts";
import type { RollbackData } from "./data/rollback-data.ts";
import { chooseRollbackData } from "./data/rollback-points.ts";
import { beginRestoringData } from "./data/rollback-steps.ts";
import { beginDeployment } from "./deployments.ts";
import { requireNoAwaitedJob } from "./earlier-jobs.ts";
import { writeFile } from "./files.ts";
import { findHazards } from "./hazards/find.ts";
import { requireAccepted } from "./hazards/accept.ts";
import { joinDeployment } from "./join-deployment.ts";
import { givenUpRuns, giveUpJobs } from "./lost-runs.ts";
import { type Proposal, buildProposal, runningContent } from "./proposal.ts";
import { simulateDeployment } from "./dry-run.ts";
import { Rollout } from "./rollout.ts";
import { awaitedDeployment, deploymentInProgress } from "./deployment-order.ts";

/**
 * How long a service of a deployment may be without progress, unless the request says otherwise.
 */
const DEPLOYMENT_TIMEOUT_MS = 600_000;

const COMMIT_DATE_VERSION = 21;

/**
 * Starts a deployment. Checks the whole request on a fork. Then writes each secret and config,
 * since one can nearly fill a transaction, and last the revision. Only that write takes effect.
 */
export async function deployStack(
  context: ControlContext,
  request: DeployRequest,
): Promise<Deployment> {
  const { store } = context;
  const { name } = request;
  // An empty transaction fails on a follower, and waits for the writes in flight.
  await store.update(() => undefined);
  const checked = await withFork(context, async (work) => {
    const view = work.fork.view();
    const stack = findStack(view, name);
    const latest = stack?.deployment;
    const proposal = await buildProposal(work, request);
    const isSame = latest !== undefined && deepEqual(contentOf(view, latest), proposal.content);
    const addsForce = request.force === true && latest?.isForced !== true;
    const givesUp = givenUpRuns(view, request).length > 0;
    const addsData = request.withData === true && latest?.data === undefined;
    if (isSame && latest.state === "deploying" && !addsForce && !addsData && !givesUp) {
      return { latest };
    }
    const awaited = awaitedDeployment(view, request, proposal.content);
    if (awaited !== undefined) {
      requireVersion(name, awaited.number, request.version);
      throw deploymentInProgress(name, awaited);
    }
    const changes = await simulateDeployment(work, name, proposal);
    const addsPath = request.newPaths?.some((path) => latest?.newPaths?.includes(path) !== true);
    const hasWork =
      changes.length > 0 ||
      addsPath === true ||
      request.withData === true ||
      stack?.isRemoving === true;
    if (isSame && latest.state === "deployed" && !hasWork) return { latest };
    requireVersion(name, latest?.number ?? 0, request.version);
    const located = await locateData(context, store.view(), proposal.content);
    const data = await chooseRollbackData(context, store.view(), request, proposal);
    const views = { before: store.view(), after: view };
    const hazards = await findHazards(work, { request, proposal, views, located, data });
    requireAccepted(hazards, request.accept);
    return { latest, proposal: { ...proposal, pins: located.pins, data } };
  });
  const { latest, proposal } = checked;
  if (proposal === undefined) {
    if (checked.latest.state !== "deploying") return checked.latest;
    return store.update((tx) => joinDeployment(tx, checked.latest, request));
  }
  const version = latest?.number ?? 0;
  for (const file of proposal.files) await store.update((tx) => writeFile(tx, file));
  const written = await store.update((tx) => {
    const currentVersion = findStack(tx, name)?.deployment.number ?? 0;
    if (currentVersion !== version) return undefined;
    return writeDeployment(tx, context, request, proposal);
  });
  // Throw only after the transaction, so that the competing revision is committed and readable when
  // the client gets the error.
  if (written === undefined) throw concurrentChangeError(name);
  return written;
}

function requireVersion(name: string, currentVersion: number, seen: number | undefined): void {
  if (seen !== undefined && seen !== currentVersion) throw concurrentChangeError(name);
}

function concurrentChangeError(name: string): ControlError {
  return precondition(
    `stack ${name} was deployed or removed in the meantime. Nothing was changed. Look at the new plan, and try again.`,
  );
}

/** Leaves out the date of the commit until all managers can store it. */
function storableSource(view: View, source: Deployment["source"]): Deployment["source"] {
  const isTooNew =
    source?.committedAtMs !== undefined && swarmStateVersion(view) < COMMIT_DATE_VERSION;
  return isTooNew ? { ...source, committedAtMs: undefined } : source;
}

function writeDeployment(
  tx: Transaction,
  { newId, caller }: ControlContext,
  request: DeployRequest,
  {
    content,
    files,
    restores,
    pins,
    data,
  }: Proposal & Pick<LocatedData, "pins"> & { readonly data: RollbackData | undefined },
): Deployment {
  const author = caller?.name ?? request.author ?? "";
  const { name, onFailure = "rollback", timeoutMs = DEPLOYMENT_TIMEOUT_MS } = request;
  if (files.some(({ kind, id }) => tx.get(kind, id) === undefined)) {
    throw new ControlError("unavailable", "a secret or config was removed just now. Try again.");
  }
  const create = (spec: RevisionSpec): string => {
    const id = newId();
    tx.create<Revision>({ kind: "revision", id, spec });
    return id;
  };
  const stack = findStack(tx, name);
  const settings = { author, onFailure, timeoutMs };
  const before = stack === undefined ? [] : [...deploymentsOf(stack)];
  const running = stack === undefined ? runningContent(tx, name) : undefined;
  if (running !== undefined) {
    const found = { number: 1, createdAtMs: tx.nowMs, state: "deployed" } as const;
    before.push({
      ...settings,
      ...found,
      author: "docker stack deploy",
      revisionId: create(running),
    });
  }
  giveUpJobs(tx, request);
  pinAhead(tx, content, pins);
  const revisionId = restores?.revisionId ?? create(content);
  const source = storableSource(tx, (restores ?? request).source);
  const begun = beginDeployment(
    tx,
    { stack, before },
    {
      ...settings,
      caller,
      revisionId,
      source,
      isForced: request.force === true || undefined,
      newPaths: request.newPaths,
      rollbackTo: restores?.number,
      skipsPoint: request.withoutPoint === true || undefined,
      data: data && beginRestoringData(tx, name, data, newId),
    },
  );
  if (stack !== undefined && data !== undefined) {
    requireNoAwaitedJob(Rollout.of(tx, { ...stack, ...begun }), tx.nowMs);
  }
  if (stack === undefined) tx.create<Stack>({ kind: "stack", id: newId(), name, ...begun });
  else tx.update({ ...stack, ...begun, isRemoving: undefined });
  return begun.deployment;
}
