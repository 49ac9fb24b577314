import type { StandbyCopy, View, Volume } from "@waggle/swarm-state";
import { blockOf, clusterOf, pathOfPin } from "@waggle/swarm-state/internal";
import { isFailingOver } from "./failover.ts";
import { NAMED_VOLUMES_MAX } from "./limits.ts";
import { newerCopiesOf, copyScanChoices } from "./newer-copies.ts";
import { isReleasable, usableCopyOf } from "./standby.ts";
import { durationText, abbreviateList, namedNode, nodeArgument, shellQuote } from "./format.ts";

/**
 * What a user can do if tasks cannot run on the node of their volume. Each entry is an alternative.
 */
export function recoveryOptions(view: View, volume: Volume, nowMs?: number): string[] {
  const { name, nodeId } = volume;
  if (pathOfPin(name) !== undefined) return [hostPathAdvice(name)];
  const release = isReleasable(view, volume)
    ? [`Give up the data, and start with an empty volume: \`swarm-node volume release ${name}\`.`]
    : [];
  const block = blockOf(volume);
  switch (block?.type) {
    case "interrupted":
      return choiceOfCopies(view, volume, block.newerNodeId);
    case "awaits-backup": {
      const restore = mayHaveNewerCopy(volume)
        ? copyScanChoices(view, volume, [
            "Use the backup, without later writes: `swarm-node restore FILE --force`.",
          ])
        : ["Continue the restore: `swarm-node restore FILE --node NODE`.", ...release];
      return [...failoverAdvice(view, volume, nowMs), ...restore];
    }
    case "awaits-survey": {
      const compare = `Compare the copies with \`swarm-node volume ls\`, and choose one: \`swarm-node volume move ${name} NODE --no-copy\`.`;
      const choices = volume.survey === undefined ? [compare] : copyScanChoices(view, volume);
      return [...failoverAdvice(view, volume, nowMs), ...choices];
    }
    case "overwritten":
      return [
        `Import it again: \`swarm-node volume import ${name} FILE --node NODE --replace\`.`,
        `Use the data as they are: \`swarm-node volume move ${name} ${nodeArgument(view, nodeId)} --no-copy\`.`,
      ];
    case undefined:
      if (isFailingOver(view, volume)) return ["Wait until it has failed over by itself."];
      return [
        ...failoverAdvice(view, volume, nowMs),
        moveAdvice(view, volume),
        ...backupAdvice(view, volume),
        `Restore an export on another node: \`swarm-node volume import ${name} FILE --node NODE\`.`,
        ...release,
      ];
  }
}

/** Suggests how to get the data from the volume's node. */
function moveAdvice(view: View, { name, nodeId }: Volume): string {
  const node = view.get("node", nodeId);
  const move = `swarm-node volume move ${name} NODE`;
  if (node === undefined) {
    return `If its machine has joined again, use the data there: \`${move} --no-copy\`.`;
  }
  return node.status.state === "down"
    ? `Start node ${nodeArgument(view, nodeId)} again. Then you can move the data: \`${move}\`.`
    : `Move the data to another node: \`${move}\`.`;
}

/** Suggests a restore if the volume's node is lost and a backup with volumes was made. */
function backupAdvice(view: View, { name, nodeId }: Volume): string[] {
  const hasBackup = clusterOf(view)?.lastBackup?.withVolumesAtMs !== undefined;
  if (!hasBackup || !isNodeLost(view, nodeId)) return [];
  return [
    `Restore it from a backup, and lose later writes: \`swarm-node volume restore ${name} --backup FILE --key-file KEY_FILE --node NODE\`.`,
  ];
}

/** Whether the last scan found a newer copy, or lacks a node's response. */
export function mayHaveNewerCopy(volume: Volume): boolean {
  const { copies = [], silentNodeIds = [] } = volume.survey ?? {};
  return silentNodeIds.length > 0 || newerCopiesOf(volume, copies).length > 0;
}

/**
 * Suggests a failover if the volume's node is lost and a copy exists. All volumes of one copy get
 * the same text.
 */
export function failoverAdvice(view: View, volume: Volume, nowMs?: number): string[] {
  const copy = isNodeLost(view, volume.nodeId) ? usableCopyOf(view, volume) : undefined;
  if (copy === undefined || isFailingOver(view, volume)) return [];
  const names = [...view.listBy("volume", "standby", copy.storeId)]
    .filter(({ standby }) => standby?.copy?.storeId === copy.storeId)
    .map(({ name }) => name)
    .sort();
  return [
    `Start from the standby copy of ${abbreviateList(names, NAMED_VOLUMES_MAX, String)} ${copyText(view, copy, nowMs)}, and lose later writes: \`swarm-node volume failover ${names[0]}\`.`,
  ];
}

/** Describes a standby copy, such as `on node b (3 min old)`. */
export function copyText(view: View, { nodeId, atMs }: StandbyCopy, nowMs?: number): string {
  const age =
    nowMs === undefined ? "" : ` (${durationText(Math.round((nowMs - atMs) / 1e3) * 1e3)} old)`;
  return `on ${nodeStateText(view, nodeId)}${age}`;
}

/** Whether the node is down, or was removed. */
export function isNodeLost(view: View, nodeId: string): boolean {
  return nodeId !== "" && (view.get("node", nodeId)?.status.state ?? "down") === "down";
}

/** What a user can do if another node may have newer data than the volume's own. */
export function choiceOfCopies(view: View, { name, nodeId }: Volume, newerId: string): string[] {
  const use = (id: string): string => {
    const isRemoved = view.get("node", id) === undefined;
    const command = `swarm-node volume move ${name} ${isRemoved ? "NODE" : nodeArgument(view, id)} --no-copy`;
    return `of node ${namedNode(view, id).name}${isRemoved ? ", once it has joined again" : ""}: \`${command}\`.`;
  };
  return [`If the move had ended, use the data ${use(newerId)}`, `Or use the data ${use(nodeId)}`];
}

/**
 * How the data of one task get to one node. Only volumes can be moved, so they go to the node of a
 * path.
 */
export function howToColocate(
  view: View,
  pins: readonly Pick<Volume, "name" | "nodeId">[],
): string {
  const paths = pins.filter(({ name }) => pathOfPin(name) !== undefined);
  const target = (paths[0] ?? pins[0])?.nodeId ?? "";
  const stuck = paths.find(({ nodeId }) => nodeId !== target);
  if (stuck !== undefined) return hostPathAdvice(stuck.name);
  const moves = pins
    .filter(({ nodeId }) => nodeId !== target)
    .map(({ name }) => `\`swarm-node volume move ${name} ${nodeArgument(view, target)}\``);
  return `Bring them to one node: ${moves.join(", ")}.`;
}

/** Advice for a host path, which Waggle does not copy. */
export function hostPathAdvice(name: string): string {
  return `To use another node, stop the service, copy the files, run \`swarm-node volume release ${shellQuote(name)}\`, and deploy with a constraint for that node.`;
}

/** Describes a node and its state, such as `node b, which is drained`. */
export function nodeStateText(view: View, nodeId: string): string {
  const node = view.get("node", nodeId);
  const place = `node ${namedNode(view, nodeId).name}`;
  if (node === undefined) return `${place}, which was removed`;
  if (node.status.state === "down") return `${place}, which is down`;
  const { availability } = node.spec;
  if (availability === "active") return place;
  return `${place}, which is ${availability === "drain" ? "drained" : "paused"}`;
}
