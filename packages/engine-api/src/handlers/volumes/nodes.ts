import { randomBytes } from "node:crypto";
import type { Node, VolumeAccess } from "@waggle/swarm-state";
import { hostnameOf, pathOfPin } from "@waggle/swarm-state/internal";
import { requireControl } from "../../control/control.ts";
import { EngineApiError, unimplemented } from "../../errors.ts";
import type { Exchange } from "../../http/exchange.ts";
import { abortSignalOnClose } from "../../http/stream-writer.ts";
import { findById } from "../../lookups/objects.ts";
import type { EnginePorts } from "../../ports.ts";

/**
 * Connects to the volumes of a node, until the client disconnects.
 * @throws EngineApiError 409 if the node is down or removed.
 */
export async function openNodeVolumes(
  { ports, response }: Exchange,
  nodeId: string,
): Promise<{ readonly node: Node; readonly access: VolumeAccess }> {
  const { node } = (await findById(nodeId, (id) => requireControl(ports).getNode(id))) ?? {};
  if (node !== undefined && node.status.state !== "down") {
    return { node, access: await connectNodeVolumes(ports, node, abortSignalOnClose(response)) };
  }
  const fate = node === undefined ? `${nodeId} was removed` : `${hostnameOf(node)} is down`;
  throw new EngineApiError(
    409,
    `node ${fate}. Nothing changed. An import can go to another one, with --node.`,
  );
}

/** Connects to the volumes of a node, until `signal` is aborted. */
export async function connectNodeVolumes(
  ports: EnginePorts,
  node: Node,
  signal: AbortSignal,
): Promise<VolumeAccess> {
  if (ports.volumes === undefined) {
    throw unimplemented("this node cannot reach the volumes of nodes");
  }
  return ports.volumes(node, signal);
}

/** Returns the name if it is a named volume. @throws EngineApiError 400 for a host path. */
export function requireNamedVolume(name: string): string {
  const path = pathOfPin(name);
  if (path === undefined) return name;
  throw new EngineApiError(
    400,
    `${path} is a path of the host, not a volume. Nothing changed. Copy its files on the node.`,
  );
}

/** Generates an id for an upload, a staging volume or a copy store. */
export function newId(): string {
  return randomBytes(13).toString("hex").slice(1);
}
