import type { StandbySettings, View, Volume } from "@waggle/swarm-state";
import { operationOf, pathOfPin, type VolumeUser } from "@waggle/swarm-state/internal";
import { blockedReasonOf } from "../../../planner/volumes/filters.ts";
import { allConsumersOf, volumesOf } from "../../../planner/volumes/consumers.ts";
import { wantedPointsFor } from "../../../rules/deployment-points.ts";
import { isFailingOver } from "../../../rules/failover.ts";
import { standbySettingsOf, usableCopyOf } from "../../../rules/standby.ts";
import { isNodeLost, nodeStateText, recoveryOptions } from "../../../rules/volume-advice.ts";
import { nodeNames } from "../../../rules/format.ts";
import { nodesWith } from "../views.ts";

/** Volumes that are copied at one instant, and what their services ask for. */
export interface ConsistencyGroup {
  readonly volumes: readonly Volume[];
  /** The volumes that have data. */
  readonly created: readonly Volume[];
  readonly users: readonly VolumeUser[];
  /**
   * What the services, or a deployment in progress, ask for. `undefined` if none asks for a
   * standby.
   */
  readonly settings: StandbySettings | undefined;
  /** The alphabetically first service that requests a standby. */
  readonly askedBy: string | undefined;
}

export function readGroup(view: View, volumes: readonly Volume[]): ConsistencyGroup {
  const users = volumes.flatMap(({ name }) => allConsumersOf(view, name));
  const created = volumes.filter(({ isCreated }) => isCreated);
  const requests = requestedSettings(view, users);
  const [askedBy] = requests.map(({ service }) => service).sort();
  const keepsPoints = requests.some(({ keepMs }) => keepMs !== undefined);
  const names = created.map(({ name }) => name);
  const ofDeployment = keepsPoints ? undefined : wantedPointsFor(view, names).at(-1)?.settings;
  const all = ofDeployment === undefined ? requests : [...requests, ofDeployment];
  if (all.length === 0) return { volumes, created, users, settings: undefined, askedBy };
  const keepMs = Math.max(...all.map((each) => each.keepMs ?? 0));
  const maxAgeMs = Math.min(...requests.map(({ failover }) => failover?.maxAgeMs ?? Infinity));
  const settings = {
    everyMs: Math.min(...all.map(({ everyMs }) => everyMs)),
    maxPauseMs: Math.min(...all.map(({ maxPauseMs }) => maxPauseMs)),
    ...(keepMs > 0 && { keepMs }),
    ...(maxAgeMs < Infinity && { failover: { maxAgeMs } }),
  };
  return { volumes, created, users, settings, askedBy: askedBy ?? users[0]?.service.name };
}

/** The settings of each service of these users that asks for a standby. */
function requestedSettings(
  view: View,
  users: readonly VolumeUser[],
): (StandbySettings & { readonly service: string })[] {
  const serviceIds = new Set(users.map(({ serviceId }) => serviceId));
  const services = [...serviceIds].flatMap((id) => view.get("service", id) ?? []);
  return services.flatMap(({ spec }) => {
    const settings = standbySettingsOf(spec);
    return settings === undefined ? [] : [{ ...settings, service: spec.name }];
  });
}

/**
 * Whether a move needs the volume, or the store of its standby. While the tasks of a move still
 * run, copies to other nodes continue.
 */
export function isNeededByMove(volume: Volume): boolean {
  const { move, standby } = volume;
  if (move === undefined) return false;
  const stopsTasks = move.isEarly !== true;
  const isRestore = operationOf(volume)?.type === "restore";
  return stopsTasks || isRestore || move.toNodeId === standby?.target?.nodeId;
}

/**
 * Whether a user has turned the standby off: the service that asked for it still mounts the volume,
 * or one of its group. Call it only if no service asks. The copy stays while it may be the last
 * one.
 */
export function isTurnedOff(view: View, { volumes }: ConsistencyGroup, volume: Volume): boolean {
  const service = view.byName("service", volume.standby?.askedBy ?? "");
  if (service === undefined) return false;
  const mounted = volumesOf(view, service);
  if (!volumes.some(({ name }) => mounted.includes(name))) return false;
  return volume.standby?.copy === undefined || isPrimaryAvailable(view, volume);
}

/** Whether the volume's node is ready, and has its data. Otherwise a copy may be the last one. */
export function isPrimaryAvailable(view: View, volume: Volume): boolean {
  const home = nodesWith(view, volume.name).find(({ id }) => id === volume.nodeId);
  return home?.status.state === "ready" && blockedReasonOf(volume) === undefined;
}

/** Why the group cannot be copied now, with advice. */
export function whyNoSource(view: View, { volumes }: ConsistencyGroup): string | undefined {
  for (const volume of volumes) {
    const { name, nodeId } = volume;
    if (pathOfPin(name) !== undefined) {
      return `A service also has data in a path of its node, which Waggle does not copy: ${name}. Put this data into a volume, or mount the path read-only.`;
    }
    const blockedReason = blockedReasonOf(volume);
    if (blockedReason !== undefined) {
      return `Volume ${name} ${blockedReason}. ${recoveryOptions(view, volume).join(" ")}`;
    }
    if (isNodeLost(view, nodeId)) {
      return `Volume ${name} is on ${nodeStateText(view, nodeId)}.${failoverAdvice(view, volume)}`;
    }
  }
  const nodeIds = [...new Set(volumes.map(({ nodeId }) => nodeId))];
  if (nodeIds.length === 1) return undefined;
  return `The volumes of a service are on the nodes ${nodeNames(view, nodeIds)}. Bring them to one with \`swarm-node volume move VOLUME NODE\`.`;
}

export function failoverAdvice(view: View, volume: Volume): string {
  if (usableCopyOf(view, volume) === undefined || isFailingOver(view, volume)) return "";
  return ` To start from the standby copy, run \`swarm-node volume failover ${volume.name}\`.`;
}
