// Prevents restoring only some members of a cluster. Members remember what each has acknowledged,
// so one that has forgotten it may crash, or lose acknowledged writes.
import { type View, type Volume, volumeNamed } from "@waggle/swarm-state";
import { blockOf, operationOf } from "@waggle/swarm-state/internal";
import { precondition } from "../../errors.ts";
import { deepEqual } from "../../internal/deep-equal.ts";
import { otherMembersOf } from "../../planner/clusters/data.ts";
import { groupIdOf, type MovingVolume, volumesOfGroup } from "./moving.ts";

/**
 * Checks the move that a transaction has just given to the volume. Unless the user has asked for
 * it, that must not replace the data of only some members of a cluster.
 * @throws ControlError `failed-precondition`
 */
export function requireWholeCluster(
  view: View,
  name: string,
  { alone }: { readonly alone?: boolean | undefined },
): void {
  const volume = volumeNamed(view, name);
  if (alone === true || volume?.move === undefined) return;
  const replaced = volumesOfGroup(view, groupIdOf(volume.move)).filter(getsOtherData);
  const others = otherMembersOf(
    view,
    replaced.map((each) => each.name),
  ).filter(({ volumes }) => !volumes.every((other) => sharesBackup(volume, other)));
  if (others.length === 0) return;
  throw precondition(
    `volume ${name} belongs to a member of a cluster, and ${others.map((each) => each.name).join(", ")} would not go back with it.` +
      " A member with earlier data than the others may crash, or lose confirmed writes. Nothing changed." +
      ` To take all members back, run \`swarm-node volume restore ${name} POINT --all-members\`. To replace only these data, add --alone.`,
  );
}

function getsOtherData(volume: MovingVolume): boolean {
  switch (operationOf(volume).type) {
    case "move":
      return false;
    case "no-copy": {
      const block = blockOf(volume);
      const newerNodeId = block?.type === "interrupted" ? block.newerNodeId : undefined;
      return ![volume.nodeId, newerNodeId].includes(volume.move.toNodeId);
    }
    case "import":
    case "restore":
    case "failover":
      return true;
  }
}

/**
 * Whether two volumes come from the same backup. The restore of a swarm imports one volume after
 * the other. The other volume awaits the same backup, or has got its data since.
 */
function sharesBackup(volume: Volume, other: Volume): boolean {
  const block = blockOf(volume);
  if (block?.type !== "awaits-backup" || operationOf(volume)?.type === "failover") return false;
  return deepEqual(blockOf(other), block) || other.sinceMs > block.atMs;
}
