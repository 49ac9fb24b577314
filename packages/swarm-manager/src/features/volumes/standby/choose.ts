import type { Node, View, Volume } from "@waggle/swarm-state";
import { homeOfMember, otherMembersOf } from "../../../planner/clusters/data.ts";
import { FailoverRoom } from "../../../planner/failover/room.ts";
import { isAvailable } from "../../../planner/task-predicates.ts";
import { canHostStandby, whyNoTransfer } from "../../../planner/volumes/copy-store-placement.ts";
import { requireObject } from "../../../require.ts";
import { offersVolumes } from "../../../rules/offers-volumes.ts";
import { SUITABLE_NODE, usableCopyOf } from "../../../rules/standby.ts";
import { STANDBY_CANDIDATES_MAX } from "../limits.ts";
import { canKeepCopies, checkNode } from "./check.ts";
import { pinDigestOf, type StandbyTarget } from "./fields.ts";
import { callNode, CopyBlockedError, type StandbyRun } from "./run.ts";
import { offersLeases } from "../../../rules/failover.ts";

/**
 * The node of a standby is replaced when it has not responded for this time. A reboot takes less.
 */
const STANDBY_REPLACE_MS = 180_000;

/**
 * The recorded target, if it was chosen for the current pins of the group, and its node still suits
 * the group.
 */
export function currentTarget(
  { store, group }: StandbyRun,
  volume: Volume,
): StandbyTarget | undefined {
  const { target, copy } = volume.standby ?? {};
  if (target?.pins !== pinDigestOf(group.created)) return undefined;
  const keepsPoints = group.settings?.keepMs !== undefined;
  // The next copy would delete the recovery points of this store immediately. As an earlier store,
  // it keeps them for their time.
  if (!keepsPoints && copy?.storeId === target.storeId && copy.points !== undefined) {
    return undefined;
  }
  if (target.nodeId === volume.nodeId) return keepsPoints ? target : undefined;
  const node = store.view().get("node", target.nodeId);
  return node !== undefined && canHostStandby(node, group) ? target : undefined;
}

/**
 * Chooses the copy store for the next copy. The current one stays, unless its node has failed and
 * another node can take its place. If no other node can, recovery points are kept on the volume's
 * own node. `failedNodeIds` collects the nodes that have failed, with the latest one last.
 * @throws CopyBlockedError, TaskAccessError
 */
export async function chooseTarget(
  run: StandbyRun,
  volume: Volume,
  failedNodeIds: Set<string>,
): Promise<StandbyTarget> {
  const current = currentTarget(run, volume);
  const local = localTarget(run, volume, current);
  if (current === undefined || current === local) {
    const candidates = candidatesOf(run, [...failedNodeIds]);
    // Trying a failed node again would interrupt the points that the own node keeps.
    const untried = candidates.filter(({ id }) => current === undefined || !failedNodeIds.has(id));
    try {
      return await findTarget(run, volume, untried);
    } catch (error) {
      if (local === undefined || !(error instanceof CopyBlockedError)) throw error;
      return local;
    }
  }
  const node = requireObject(run.store.view(), "node", current.nodeId);
  const hasFailed = isUnfit(volume, node) || (await isGone(run, volume, node));
  if (!hasFailed) return (await findBetterTarget(run, volume, node, failedNodeIds)) ?? current;
  // Moves the node to the end of the set.
  failedNodeIds.delete(node.id);
  failedNodeIds.add(node.id);
  const found = await findTarget(run, volume, candidatesOf(run, [...failedNodeIds])).catch(
    () => undefined,
  );
  // On the same node, the current store is better than a new one, because it has most of the data.
  return found === undefined || found.nodeId === current.nodeId ? (local ?? current) : found;
}

/**
 * A copy store on a node that suits an automatic failover better: one with room for the tasks, or a
 * worker, which can renew the lease when the managers are lost.
 */
async function findBetterTarget(
  run: StandbyRun,
  volume: Volume,
  current: Node,
  failedNodeIds: ReadonlySet<string>,
): Promise<StandbyTarget | undefined> {
  if (run.group.settings?.failover === undefined) return undefined;
  // A node that restarts or is paused keeps its copy.
  const isFull = isAvailable(current) && !hasRoom(run, current);
  if (!isFull && current.spec.role === "worker") return undefined;
  const better = candidatesOf(run, []).filter(
    (node) =>
      (isFull || node.spec.role === "worker") &&
      offersLeases(node) &&
      !failedNodeIds.has(node.id) &&
      hasRoom(run, node),
  );
  if (better.length === 0) return undefined;
  return findTarget(run, volume, better).catch((error: unknown) => {
    if (error instanceof CopyBlockedError) return undefined;
    throw error;
  });
}

function hasRoom({ store, group }: StandbyRun, node: Node): boolean {
  return new FailoverRoom(store.view()).whyNoStart(group, node) === undefined;
}

/**
 * Whether the points are on the volume's own node, and another node has joined or changed since the
 * last copy began.
 */
export function hasNewCandidate(run: StandbyRun, { nodeId, standby }: Volume): boolean {
  const copy = standby?.copy;
  if (copy?.nodeId !== nodeId) return false;
  return candidatesOf(run, []).some(({ updatedAtMs }) => updatedAtMs >= copy.atMs - copy.tookMs);
}

/**
 * A copy store on the volume's own node, for recovery points. It replaces a copy that a failover
 * could use only after a drain.
 */
function localTarget(
  { store, group, newId }: StandbyRun,
  volume: Volume,
  current: StandbyTarget | undefined,
): StandbyTarget | undefined {
  const { nodeId, standby } = volume;
  if (current?.nodeId === nodeId) return current;
  if (group.settings?.keepMs === undefined || hasLastingCopy(store.view(), volume)) {
    return undefined;
  }
  const copy = standby?.copy;
  const isInCopy = (each: Volume): boolean =>
    each.standby?.copy?.storeId === copy?.storeId &&
    each.standby?.copy?.source?.sinceMs === each.sinceMs;
  const storeId = copy?.nodeId === nodeId && group.created.every(isInCopy) ? copy.storeId : newId();
  return { nodeId, storeId, pins: pinDigestOf(group.created) };
}

/** Whether another node has a copy, and its points are not about to leave that node. */
function hasLastingCopy(view: View, volume: Volume): boolean {
  const node = view.get("node", usableCopyOf(view, volume)?.nodeId ?? "");
  if (node === undefined) return false;
  const home = requireObject(view, "node", volume.nodeId);
  const canMove = [node, home].every((each) => whyNoTransfer(view, each) === undefined);
  return !(canMove && node.spec.availability === "drain" && home.spec.availability !== "drain");
}

/**
 * Whether the last copy has failed because this node is full, or lacks a program. Data from before
 * 0.11.6 has no `reason`. In that case, the next failed copy adds it.
 */
function isUnfit(volume: Volume, node: Node): boolean {
  const problem = volume.standby?.problem;
  if (problem?.nodeId !== node.id) return false;
  return problem.reason === "disk-full" || problem.reason === "cannot-copy-changes";
}

/**
 * Whether copies have failed for longer than a reboot takes, and this node still cannot keep one.
 */
async function isGone(run: StandbyRun, volume: Volume, node: Node): Promise<boolean> {
  const problem = volume.standby?.problem;
  if (problem === undefined) return false;
  const hasLasted = run.clock.now() - problem.sinceMs >= STANDBY_REPLACE_MS;
  return hasLasted && !(await canKeepCopies(run, node));
}

/**
 * Returns a new copy store on the best node that can keep it.
 * @throws CopyBlockedError, TaskAccessError
 */
async function findTarget(
  run: StandbyRun,
  volume: Volume,
  candidates: readonly Node[],
): Promise<StandbyTarget> {
  const identityOn = async (node: Node): Promise<string> => {
    const facts = await callNode(run, node, (access) => access.inspect(volume.name));
    return facts?.identity ?? "";
  };
  const homeIdentity = await identityOn(requireObject(run.store.view(), "node", volume.nodeId));
  let lastRefusal = "";
  for (const node of candidates) {
    try {
      await checkNode(run, node);
      const sharesEngine = homeIdentity !== "" && (await identityOn(node)) === homeIdentity;
      if (sharesEngine) continue;
      return { nodeId: node.id, storeId: run.newId(), pins: pinDigestOf(run.group.created) };
    } catch (error) {
      if (error instanceof CopyBlockedError) lastRefusal = ` ${error.message}`;
    }
  }
  throw new CopyBlockedError(`No other node can keep the copy. ${SUITABLE_NODE}${lastRefusal}`);
}

/**
 * Lists the candidate nodes for a standby copy, best first. Prefers nodes that have not failed,
 * then those without another member of the same cluster, managers (workers, with automatic
 * failover), and finally nodes with few standby copies. Among the best, an automatic failover
 * prefers those with room for its tasks.
 */
function candidatesOf(run: StandbyRun, failedNodeIds: readonly string[]): Node[] {
  const { store, group } = run;
  const view = store.view();
  const failureRank = ({ id }: Node): number => failedNodeIds.indexOf(id);
  const failsOver = group.settings?.failover !== undefined;
  const leaseRank = (node: Node): number => Number(failsOver && !offersLeases(node));
  const roleRank = ({ spec }: Node): number =>
    Number(spec.role !== (failsOver ? "worker" : "manager"));
  // A failover should not bring two members of a cluster together.
  const homes = otherMembersOf(
    view,
    group.created.map(({ name }) => name),
  ).map(homeOfMember);
  const standbysOn = ({ id }: Node): number => view.countBy("volume", "standby", id);
  const best = [...view.list("node")]
    .filter((node) => isAvailable(node) && offersVolumes(node) && canHostStandby(node, group))
    .sort(
      (a, b) =>
        failureRank(a) - failureRank(b) ||
        leaseRank(a) - leaseRank(b) ||
        Number(homes.includes(a.id)) - Number(homes.includes(b.id)) ||
        roleRank(a) - roleRank(b) ||
        standbysOn(a) - standbysOn(b),
    )
    .slice(0, STANDBY_CANDIDATES_MAX);
  const full = failsOver ? best.filter((node) => !hasRoom(run, node)) : [];
  const roomRank = (node: Node): number => Number(full.includes(node));
  return best.sort((a, b) => failureRank(a) - failureRank(b) || roomRank(a) - roomRank(b));
}
