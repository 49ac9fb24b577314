import { routesOf } from "@waggle/swarm-state/internal";
import type { NetworkSpec, Service, StackService, View } from "@waggle/swarm-state";
import { isJob, runsImmediately } from "../../control/methods/service.ts";
import { precondition } from "../../errors.ts";
import type { ForkWork } from "../../explain/fork.ts";
import { deepEqual } from "../../internal/deep-equal.ts";
import { isEncryptedBySwarm } from "../../planner/network-needs.ts";
import { isTaskDirty } from "../../planner/dirty-tasks.ts";
import { isLive } from "../../planner/task-predicates.ts";
import { requireObject } from "../../require.ts";
import { awaitsIsolation } from "../../rules/endpoints/allocate.ts";
import {
  contentOf,
  deployedServices,
  FILE_KINDS,
  findStack,
  membersOf,
} from "../../rules/stack-members.ts";
import type { FileKind } from "../../rules/stack-members.ts";
import { guardTransaction } from "../users/access/guard.ts";
import { applyStep } from "./advance.ts";
import type { DeployRequest, StackChange } from "./api.ts";
import { describeSpecChanges, routeName } from "./spec-diff.ts";
import { givenName, writeFile } from "./files.ts";
import { initialProgress } from "./initial-progress.ts";
import { Handover, surplusServices } from "./handover.ts";
import { networksUsedBy, requireFreeAddresses } from "./address-capacity.ts";
import { isSkippedByRollback } from "./lost-runs.ts";
import { outageOf } from "./outage.ts";
import { withErrorContext, asStackService, type Proposal } from "./proposal.ts";
import { removableNetworks } from "./remove.ts";
import { Rollout } from "./rollout.ts";
import { requireMember, restartReason } from "./write-service.ts";

const ISOLATION_DETAIL = "cut off from services with which it shares only the ingress network";

type Write = (step: Parameters<typeof applyStep>[1]) => void;

/**
 * Takes all steps of a deployment on the fork, without waiting for tasks. Returns what they
 * changed.
 * @throws the first error of a step.
 */
export async function simulateDeployment(
  { fork, time, pause, newId, caller }: ForkWork,
  name: string,
  { content, files, restores }: Proposal,
): Promise<StackChange[]> {
  await pause();
  const view = fork.view();
  const rollout = plannedRollout({ fork, time }, { name }, { content, files, restores });
  const write: Write = (step) =>
    fork.update((tx) => applyStep({ tx: guardTransaction(tx, caller), rollout, newId }, step));
  const before = new Map(deployedServices(view, name).map((each) => [each.spec.name, each]));
  const filesBefore = filesInUse(view, name);
  const changes: StackChange[] = [];
  for (const spec of content.networks) {
    await pause();
    if (hasNetwork(view, name, spec)) continue;
    withErrorContext(`network ${spec.name}`, () => write({ type: "create-network", spec }));
    changes.push(change("network", spec.name, "create"));
  }
  // A rollback must not be refused.
  for (const network of rollout.isRollback ? [] : networksUsedBy(view, content)) {
    await pause();
    requireFreeAddresses(view, network, content);
  }
  for (const file of files) {
    await pause();
    fork.update((tx) => writeFile(guardTransaction(tx, caller), file));
  }
  for (const kind of FILE_KINDS) {
    changes.push(
      ...fileChanges(kind, filesBefore[kind], byGivenName(view, kind, content[`${kind}s`])),
    );
  }
  const surplus = surplusServices(rollout);
  const handover = new Handover(rollout);
  for (const wanted of content.services) {
    await pause();
    if (isSkippedByRollback(rollout, wanted)) continue;
    const old = before.get(wanted.spec.name);
    const made = withErrorContext(`service ${wanted.spec.name}`, () => {
      for (const service of handover.servicesToRemove(wanted.spec)) {
        write({ type: "remove", service });
      }
      return simulateService(rollout, write, wanted, old);
    });
    if (made !== undefined) changes.push(made);
  }
  for (const service of surplus) {
    await pause();
    write({ type: "remove", service });
    changes.push(change(isJob(service.spec) ? "job" : "service", service.spec.name, "remove"));
  }
  const networks = removableNetworks(rollout);
  return [...changes, ...networks.map(({ spec }) => change("network", spec.name, "remove"))];
}

/** The deployment as it would begin. */
export function plannedRollout(
  { fork, time }: Pick<ForkWork, "fork" | "time">,
  { name, force = false }: DeployRequest,
  { content, restores }: Proposal,
): Rollout {
  const view = fork.view();
  const setup = { name, content, isRollback: restores !== undefined, isForced: force };
  const stack = findStack(view, name);
  return new Rollout(view, setup, initialProgress(view, content, { stack, nowMs: time.nowMs }));
}

function change(
  kind: StackChange["kind"],
  name: string,
  action: StackChange["action"],
): StackChange {
  return { kind, name, action, details: [], restarts: 0 };
}

/** Whether the network already exists. Its labels are not compared, since they have no effect. */
function hasNetwork(view: View, stack: string, wanted: NetworkSpec): boolean {
  const live = view.byName("network", wanted.name)?.spec;
  if (live === undefined) return false;
  requireMember(stack, "network", live);
  const compared = (spec: NetworkSpec): NetworkSpec => ({
    ...(isEncryptedBySwarm(live) ? asEncrypted(spec) : spec),
    labels: {},
  });
  if (deepEqual(compared(live), compared(wanted))) return true;
  const subnet =
    wanted.addressing === undefined ? "" : " and a subnet that does not overlap the current one";
  throw precondition(
    `network ${wanted.name} exists with other options, and a network cannot be changed: give it a new name${subnet}, so that its services move to a new one`,
  );
}

/**
 * Normalizes the encryption option for comparison. A network that the swarm has encrypted fits a
 * spec with the option, and one without it.
 */
function asEncrypted(spec: NetworkSpec): NetworkSpec {
  const options = { ...spec.driver.options, encrypted: "" };
  return { ...spec, driver: { ...spec.driver, options }, encrypted: true };
}

function simulateService(
  rollout: Rollout,
  write: Write,
  wanted: StackService,
  old: Service | undefined,
): StackChange | undefined {
  const { view } = rollout;
  const { name } = wanted.spec;
  const reason = old && restartReason(rollout, wanted);
  write({ type: "write", wanted });
  const next = requireObject(view, "service", rollout.progress.get(name)?.serviceId ?? "");
  const isolation = old !== undefined && awaitsIsolation(view, old) ? [ISOLATION_DETAIL] : [];
  if (deepEqual(next.spec, old?.spec)) {
    const kind = isJob(next.spec) ? "job" : "service";
    return isolation.length === 0
      ? undefined
      : { ...change(kind, name, "update"), details: isolation };
  }
  const runs = runsImmediately(next.spec) && rollout.hasNewTasks(name);
  const action = runs ? "run" : old === undefined ? "create" : "update";
  const made = change(isJob(next.spec) ? "job" : "service", name, action);
  if (old === undefined) {
    return { ...made, details: routesOf(next).map((route) => `route ${routeName(route)}`) };
  }
  const details = describeSpecChanges(view, asStackService(view, old), asStackService(view, next));
  const replaced = [...view.listBy("task", "running", old.id)].filter(
    (task) =>
      isLive(task) &&
      (old.id !== next.id ||
        (next.schedule === undefined && isTaskDirty(next, task, view.get("node", task.nodeId)))),
  );
  // Tasks that a lower scale removes are not replaced.
  const { mode } = next.spec;
  const restarts = Math.min(replaced.length, mode.type === "replicated" ? mode.replicas : Infinity);
  const outage = outageOf(view, { old, next }, replaced);
  return {
    ...made,
    details: [...(details.length > 0 ? details : [reason ?? "order of settings"]), ...isolation],
    restarts,
    ...(outage && { outage }),
  };
}

/** The stored name of each secret or config, by its name in the spec. */
type FileNames = ReadonlyMap<string, string>;

function byGivenName(view: View, kind: FileKind, names: readonly string[]): FileNames {
  const files = names.flatMap((name) => view.byName(kind, name) ?? []);
  return new Map(files.map(({ spec }) => [givenName(spec), spec.name]));
}

function filesInUse(view: View, name: string): Record<FileKind, FileNames> {
  const stack = findStack(view, name);
  const namesOf = (kind: FileKind): FileNames =>
    byGivenName(
      view,
      kind,
      stack === undefined
        ? membersOf(view, kind, name).map(({ spec }) => spec.name)
        : contentOf(view, stack.deployment)[`${kind}s`],
    );
  return { secret: namesOf("secret"), config: namesOf("config") };
}

function fileChanges(kind: FileKind, before: FileNames, after: FileNames): StackChange[] {
  return [...new Set([...after.keys(), ...before.keys()])]
    .filter((name) => before.get(name) !== after.get(name))
    .map((name) =>
      change(kind, name, after.has(name) ? (before.has(name) ? "update" : "create") : "remove"),
    );
}
