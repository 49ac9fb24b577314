// The data that each machine has, and what would be left of it.
import { type Service, type View, type Volume, volumeNamed } from "@waggle/swarm-state";
import {
  clusterOf,
  localSourcesOf,
  localVolumesOf,
  pathOfPin,
  STACK_LABEL,
} from "@waggle/swarm-state/internal";
import { clusterOfService } from "../../planner/clusters/lookup.ts";
import { failoverStatusOf } from "../../planner/failover/status.ts";
import { isActive } from "../../planner/task-predicates.ts";
import { volumesOf } from "../../planner/volumes/consumers.ts";
import { offsiteOf } from "../../rules/offsite.ts";
import { type FailoverObstacle, usableCopyOf } from "../../rules/standby.ts";
import { isNodeLost } from "../../rules/volume-advice.ts";
import type { DataLoss } from "./api.ts";
import { type Scope, stackNameOf, type StatusContext } from "./scope.ts";

/** A local volume or a pinned host path. */
export interface LocalData {
  readonly name: string;
  readonly nodeId: string;
  readonly stack: string;
  /** The services that mount it. */
  readonly services: readonly Service[];
  /** Absent for an unpinned volume. */
  readonly pin?: Volume | undefined;
  /** Why its services would not continue with it elsewhere. Absent if it would fail over. */
  readonly exposure?: Exposure | undefined;
}

type Exposure =
  | { readonly code: "failover-not-armed"; readonly obstacle: FailoverObstacle }
  | {
      readonly code:
        | "cluster-member"
        | "host-path"
        | "manual-failover"
        | "no-standby"
        | "unpinned-volume";
    };

/** The data of the scope's services, and the pinned volumes that its stacks have left behind. */
export async function findData(context: StatusContext, scope: Scope): Promise<LocalData[]> {
  const { view, pause, isLate } = context;
  const servicesByPin = new Map<string, Service[]>();
  const data: LocalData[] = [];
  for (const service of scope.services) {
    if (isLate()) break;
    const pinned = new Set(volumesOf(view, service));
    for (const name of pinned) servicesByPin.getOrInsertComputed(name, () => []).push(service);
    for await (const each of unpinnedDataOf(context, service, pinned)) data.push(each);
    await pause();
  }
  for (const pin of pinsOf(view, scope, servicesByPin.keys())) {
    await pause();
    const { name, nodeId, owner = "" } = pin;
    const services = servicesByPin.get(name) ?? [];
    const stack = services[0] === undefined ? owner : stackNameOf(services[0].spec);
    if (nodeId === "" || !scope.includes(stack) || isLate()) continue;
    const exposure = exposureOf(context, pin, services);
    data.push({ name, nodeId, stack, services, pin, exposure });
  }
  return data;
}

/** The pins that may belong to the scope. For one stack, it reads no others. */
function pinsOf(view: View, { stack }: Scope, mounted: Iterable<string>): Iterable<Volume> {
  if (stack === undefined) return view.list("volume");
  const owned = view.listBy("volume", "label", `${STACK_LABEL}=${stack}`);
  return new Set([...owned, ...[...mounted].flatMap((name) => volumeNamed(view, name) ?? [])]);
}

/** Yields the local volumes that the service's tasks use without a pin, once for each node. */
async function* unpinnedDataOf(
  { view, pause }: StatusContext,
  service: Service,
  pinned: ReadonlySet<string>,
): AsyncGenerator<LocalData> {
  const sources = localSourcesOf(service.spec.task);
  if (sources.every((name) => pinned.has(name))) return;
  const common = { stack: stackNameOf(service.spec), services: [service] };
  const seen = new Set<string>();
  for (const task of view.tasksOfService(service.id)) {
    await pause();
    if (!isActive(task)) continue;
    const { nodeId } = task;
    const reported = view.get("node", nodeId)?.description?.engine.volumes?.items ?? [];
    for (const name of task.slot === 0 ? sources : localVolumesOf(task)) {
      const isMounted = reported.some((each) => each.name === name && each.isMounted === true);
      const isPinnedHere = volumeNamed(view, name)?.nodeId === nodeId;
      if (isMounted || isPinnedHere || seen.has(`${nodeId}/${name}`)) continue;
      seen.add(`${nodeId}/${name}`);
      yield { ...common, name, nodeId, exposure: { code: "unpinned-volume" } };
    }
  }
}

function exposureOf(
  { view, nowMs, failovers }: StatusContext,
  pin: Volume,
  services: readonly Service[],
): Exposure | undefined {
  if (isReplicatedByCluster(view, pin, services)) return { code: "cluster-member" };
  if (pathOfPin(pin.name) !== undefined) return { code: "host-path" };
  if (pin.standby?.settings === undefined) return { code: "no-standby" };
  const failover = failoverStatusOf(view, pin, nowMs, failovers);
  if (failover === undefined) return { code: "manual-failover" };
  const { obstacle } = failover;
  // A stranded service has its own entry, and the volume fails over without it.
  if (obstacle === undefined || obstacle.code === "stranded") return undefined;
  return { code: "failover-not-armed", obstacle };
}

/** Whether it has the data of one member of a cluster. A volume that members share has no peer. */
function isReplicatedByCluster(view: View, pin: Volume, services: readonly Service[]): boolean {
  const members = services.filter(({ spec }) => clusterOfService(view, spec) !== undefined);
  const [member, ...others] = members;
  if (member === undefined || others.length > 0) return false;
  const { mode, task } = member.spec;
  const hasReplicas = mode.type === "replicated" && mode.replicas > 1;
  return !hasReplicas || !localSourcesOf(task).includes(pin.name);
}

/** What would be left of the data without its machine. */
export function lossOf({ view, nowMs }: StatusContext, data: LocalData): DataLoss {
  const { name, nodeId, stack, pin, exposure } = data;
  if (exposure?.code === "cluster-member") return { name, stack, survivor: "cluster" };
  const copy = pin && usableCopyOf(view, pin);
  const isCopyUsable = copy && copy.isDamaged !== true && !isNodeLost(view, copy.nodeId);
  const backupMs = pin && backupTimeOf(view, pin);
  // A node that is down has written nothing since.
  const { status, outage } = view.get("node", nodeId) ?? {};
  const endMs = status?.state === "down" ? (outage?.atMs ?? nowMs) : nowMs;
  const ageOf = (atMs: number): number => Math.max(0, Math.round(endMs - atMs));
  // An automatic failover uses the copy even if a backup is newer.
  const failsOver = pin?.standby?.settings?.failover !== undefined;
  if (isCopyUsable === true && (failsOver || copy.atMs >= (backupMs ?? 0))) {
    return { name, stack, survivor: "standby", ageMs: ageOf(copy.atMs) };
  }
  if (backupMs === undefined) return { name, stack };
  return { name, stack, survivor: "backup", ageMs: ageOf(backupMs) };
}

/**
 * The time of the volume's data in its last backup. A backup file may be on the lost machine, so an
 * off-site backup counts first. The swarm does not know which volumes a file leaves out.
 */
export function backupTimeOf(view: View, { name, createdAtMs }: Volume): number | undefined {
  if (pathOfPin(name) !== undefined) return undefined;
  const offsite = offsiteOf(view);
  if (offsite === undefined) {
    const atMs = clusterOf(view)?.lastBackup?.withVolumesAtMs;
    return atMs !== undefined && atMs >= createdAtMs ? atMs : undefined;
  }
  const isExcluded = offsite.settings.exclude.includes(name);
  for (const { atMs, contents, isPartial } of offsite.backups.toReversed()) {
    if (atMs < createdAtMs) break;
    const saved = contents?.volumes.find((each) => each.name === name);
    if (saved !== undefined) return saved.copiedAtMs ?? atMs;
    // Backups from before 0.26.0 do not list their volumes.
    if (contents === undefined && !isPartial && !isExcluded) return atMs;
  }
  return undefined;
}
