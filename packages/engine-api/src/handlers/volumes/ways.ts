import { posix } from "node:path";
import { hostnameOf, TaskAccessError } from "@waggle/swarm-state";
import type { Node, TarEntry, VolumeAccess, VolumeFiles } from "@waggle/swarm-state";
import { pathOfPin, wholeArchive } from "@waggle/swarm-state/internal";
import { requireControl } from "../../control/control.ts";
import { EngineApiError, unimplemented } from "../../errors.ts";
import type { Exchange } from "../../http/exchange.ts";
import { signalOf } from "../../http/stream-writer.ts";
import { visibleText } from "../../json/visible-text.ts";
import { VOLUME_EXPORT_HELD_BYTES } from "../../limits.ts";
import { findById } from "../../lookups/objects.ts";

/** How a node copies volumes: by their files, or else through its Engine, with a warning for the user. */
export type Way =
  | { readonly files: VolumeFiles; readonly warning?: undefined }
  | { readonly files?: undefined; readonly warning: string };

/** The access ends when the client disconnects. */
export async function open(
  { ports, response }: Exchange,
  nodeId: string,
): Promise<{ readonly node: Node; readonly access: VolumeAccess }> {
  if (ports.volumes === undefined)
    throw unimplemented("this node cannot reach the volumes of nodes");
  const { node } = (await findById(nodeId, (id) => requireControl(ports).getNode(id))) ?? {};
  if (node !== undefined && node.status.state !== "down")
    return { node, access: await ports.volumes(node, signalOf(response)) };
  const fate = node === undefined ? `${nodeId} was removed` : `${hostnameOf(node)} is down`;
  throw new EngineApiError(
    409,
    `node ${fate}. Nothing changed. An import can go to another one, with --node.`,
  );
}

/** Returns the name. @throws EngineApiError 400 for a path of the host. */
export function copyable(name: string): string {
  const path = pathOfPin(name);
  if (path === undefined) return name;
  throw new EngineApiError(
    400,
    `${path} is a path of the host, not a volume. Nothing changed. Copy its files on the node.`,
  );
}

/** @throws TaskAccessError */
export async function wayOf(node: Node, { files }: VolumeAccess): Promise<Way> {
  const obstacle = await files?.obstacle();
  if (files !== undefined && obstacle === undefined) return { files };
  return throughEngine(node, obstacle ?? "it runs an earlier release");
}

export function throughEngine(node: Node, reason: string): Way {
  return {
    warning: visibleText(
      `Node ${hostnameOf(node)} copies through its Docker Engine, because ${reason}. Extended attributes, ACLs and the` +
        " holes of sparse files are not kept. A relative link that leads out of the volume can make the copy fail. With" +
        " --replace, that node deletes its old data before the new are complete.",
    ),
  };
}

/**
 * An archive of the Engine, unless the Engine would refuse to unpack it. Its start is held back, because an error after
 * the first write can only close the connection.
 */
export async function* importable(archive: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const held: Uint8Array[] = [];
  let bytes = 0;
  for await (const data of wholeArchive(archive, { entry: refuseOuterLink })) {
    held.push(data);
    bytes += data.length;
    if (bytes > VOLUME_EXPORT_HELD_BYTES) yield* held.splice(0);
  }
  yield* held;
}

/** The Engine's rule, for the folder in which a node mounts the volume. */
function refuseOuterLink({ type, name, linkName }: TarEntry): void {
  if (type !== "2" || posix.join("/volume", posix.dirname(name), linkName).startsWith("/volume"))
    return;
  const link = Buffer.from(`${name} -> ${linkName}`, "latin1").toString();
  throw new TaskAccessError(
    "failed",
    `the link ${link} leads out of the volume. This node copies through its Docker Engine, which could not import` +
      " the archive. Nothing changed. Make the link absolute, or run the node as root, with this release and GNU tar.",
  );
}
