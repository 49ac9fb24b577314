import type { VolumeAccess, VolumeFacts } from "./volume-access.ts";
import type { VolumeCopies } from "./volume-copies.ts";
import type { VolumeFiles } from "./volume-files.ts";

/**
 * The best volume copy method that a node supports.
 *
 * - `changes`: the node reads and writes the files itself. It sends changed blocks to a copy store
 *   while the tasks run, or archives all files with GNU tar.
 * - `engine`: the Docker Engine archives all files, losing some of their attributes.
 *
 * `reason` explains why no better method is available. It is worded to follow "because" in a
 * message about the node.
 */
export type CopyMethod =
  | { readonly name: "changes"; readonly files: VolumeFiles; readonly copies: VolumeCopies }
  | { readonly name: "engine"; readonly reason: string };

/**
 * Asks a node how it can copy volumes. Moves, standbys, exports and imports all follow this answer.
 * A caller that has inspected the volumes passes them, because a single one can need the Engine.
 * @throws TaskAccessError if the node does not respond.
 */
export async function chooseCopyMethod(
  { files, copies }: VolumeAccess,
  volumes: readonly Pick<VolumeFacts, "isLocal">[] = [],
): Promise<CopyMethod> {
  if (volumes.some(({ isLocal }) => !isLocal)) {
    return { name: "engine", reason: "a driver or a mount has the data" };
  }
  const obstacle = await files.obstacle();
  if (obstacle !== undefined) return { name: "engine", reason: obstacle };
  return { name: "changes", files, copies };
}
