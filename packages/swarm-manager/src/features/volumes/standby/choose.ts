import type { Node, Volume } from "@waggle/swarm-state";
import { isAvailable } from "../../../planner/task-facts.ts";
import { requireObject } from "../../../require.ts";
import { STANDBY_CANDIDATES_MAX, STANDBY_REPLACE_MS } from "../limits.ts";
import { offersCopies } from "../nodes.ts";
import { canKeepCopies, checkNode } from "./check.ts";
import { pinsOf, type StandbyTarget } from "./fields.ts";
import { suits } from "./group.ts";
import { askNode, CopyBlockedError, type StandbyRun } from "./run.ts";

/** The recorded target, if it was chosen for the present pins of the group, and its node still suits the group. */
export function presentTarget(
  { store, group }: StandbyRun,
  volume: Volume,
): StandbyTarget | undefined {
  const target = volume.standby?.target;
  if (target?.pins !== pinsOf(group.created)) return undefined;
  const node = store.view().get("node", target.nodeId);
  return node !== undefined && suits(node, group) ? target : undefined;
}

/**
 * Chooses the store that gets the next copy. The present one stays, unless its node has failed and another node can take
 * its place. `failedNodeIds` collects the nodes that have failed, with the latest one last.
 * @throws CopyBlockedError, TaskAccessError
 */
export async function chooseTarget(
  run: StandbyRun,
  volume: Volume,
  failedNodeIds: Set<string>,
): Promise<StandbyTarget> {
  const present = presentTarget(run, volume);
  if (present === undefined) return findTarget(run, volume, [...failedNodeIds]);
  const node = requireObject(run.store.view(), "node", present.nodeId);
  const hasFailed = isUnfit(volume, node) || (await isGone(run, volume, node));
  if (!hasFailed) return present;
  // Moves the node to the end of the set.
  failedNodeIds.delete(node.id);
  failedNodeIds.add(node.id);
  try {
    const found = await findTarget(run, volume, [...failedNodeIds]);
    // On the same node, the present store is better than a new one, because it has most of the data.
    return found.nodeId === present.nodeId ? present : found;
  } catch {
    return present;
  }
}

/**
 * Whether the last copy has failed because this node is full, or lacks a program. Leaders of earlier releases stored no
 * `reason`. In that case, the next failed copy adds it.
 */
function isUnfit(volume: Volume, node: Node): boolean {
  const problem = volume.standby?.problem;
  if (problem?.nodeId !== node.id) return false;
  return problem.reason === "disk-full" || problem.reason === "cannot-copy-changes";
}

/** Whether copies have failed for longer than a reboot takes, and this node still cannot keep one. */
async function isGone(run: StandbyRun, volume: Volume, node: Node): Promise<boolean> {
  const problem = volume.standby?.problem;
  if (problem === undefined) return false;
  const hasLasted = run.clock.now() - problem.sinceMs >= STANDBY_REPLACE_MS;
  return hasLasted && !(await canKeepCopies(run, node));
}

/** Returns a new store on the best node that can keep it. @throws CopyBlockedError, TaskAccessError */
async function findTarget(
  run: StandbyRun,
  volume: Volume,
  failedNodeIds: readonly string[],
): Promise<StandbyTarget> {
  const identityOn = async (node: Node): Promise<string> => {
    const facts = await askNode(run, node, (access) => access.inspect(volume.name));
    return facts?.identity ?? "";
  };
  const homeIdentity = await identityOn(requireObject(run.store.view(), "node", volume.nodeId));
  let lastRefusal = "";
  for (const node of candidatesOf(run, failedNodeIds))
    try {
      await checkNode(run, node);
      const sharesEngine = homeIdentity !== "" && (await identityOn(node)) === homeIdentity;
      if (sharesEngine) continue;
      return { nodeId: node.id, storeId: run.newId(), pins: pinsOf(run.group.created) };
    } catch (error) {
      if (error instanceof CopyBlockedError) lastRefusal = ` ${error.message}`;
    }
  throw new CopyBlockedError(
    "No other node can keep the copy. It must be active, run this release as root with a Docker Engine of its own," +
      ` have room, and meet the constraints of the services.${lastRefusal}`,
  );
}

/** The nodes to ask. Those that have not failed come first, then managers, then nodes with few standbys. */
function candidatesOf({ store, group }: StandbyRun, failedNodeIds: readonly string[]): Node[] {
  const view = store.view();
  const failureRank = ({ id }: Node): number => failedNodeIds.indexOf(id);
  const roleRank = ({ spec }: Node): number => (spec.role === "manager" ? 0 : 1);
  const standbysOn = ({ id }: Node): number => view.countBy("volume", "standby", id);
  return [...view.list("node")]
    .filter((node) => isAvailable(node) && offersCopies(node) && suits(node, group))
    .sort(
      (a, b) =>
        failureRank(a) - failureRank(b) ||
        roleRank(a) - roleRank(b) ||
        standbysOn(a) - standbysOn(b),
    )
    .slice(0, STANDBY_CANDIDATES_MAX);
}
