import { posix } from "node:path";
import { type Node, TaskAccessError } from "@waggle/swarm-state";
import { hostnameOf, type TarEntry, validateArchiveStream } from "@waggle/swarm-state/internal";
import { escapeControls } from "../../json/escape-controls.ts";
import { VOLUME_EXPORT_HELD_BYTES } from "../../limits.ts";

/** Tells users what they lose because a node copies through its Docker Engine. */
export function engineWarning(node: Node, reason: string): string {
  return escapeControls(
    `Node ${hostnameOf(node)} copies through its Docker Engine, because ${reason}. Extended attributes, ACLs and the` +
      " holes of sparse files are not kept. A relative link that leads out of the volume can make the copy fail. With" +
      " --replace, that node deletes its old data before the new are complete.",
  );
}

/**
 * Passes an Engine archive through, and fails if the Engine would refuse to unpack it. The
 * beginning is buffered, because an error after the first write can only close the connection.
 */
export async function* checkImportable(
  archive: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const held: Uint8Array[] = [];
  let bytes = 0;
  for await (const data of validateArchiveStream(archive, { entry: refuseOuterLink })) {
    held.push(data);
    bytes += data.length;
    if (bytes > VOLUME_EXPORT_HELD_BYTES) yield* held.splice(0);
  }
  yield* held;
}

/** Rejects links that leave the volume's mount folder, as the Engine does. */
function refuseOuterLink({ type, name, linkName }: TarEntry): void {
  const isSymbolicLink = type === "2";
  if (!isSymbolicLink) return;
  const staysInside = posix.join("/volume", posix.dirname(name), linkName).startsWith("/volume");
  if (staysInside) return;
  const link = Buffer.from(`${name} -> ${linkName}`, "latin1").toString();
  throw new TaskAccessError(
    "failed",
    `the link ${link} leads out of the volume. This node copies through its Docker Engine, which could not import` +
      " the archive. Nothing changed. Make the link absolute, or run the node as root, with GNU tar.",
  );
}
