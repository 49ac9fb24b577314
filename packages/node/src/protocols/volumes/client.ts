import { TaskAccessError } from "@waggle/swarm-state";
import { hostnameOf } from "@waggle/swarm-state/internal";
import type { Node, VolumeAccess } from "@waggle/swarm-state";
import { messageOf } from "../../base/errors.ts";
import { dialNode } from "../../peer/network/dial.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { type ProtocolName, PROTOCOLS } from "../../peer/network/protocols.ts";
import type { ChannelErrors } from "../../peer/streams/channel.ts";
import { StreamClient } from "../../peer/streams/client.ts";
import type { StreamTable } from "../../peer/streams/table.ts";
import { COPY_CALLS, remoteCopies } from "./copy-calls.ts";
import { OFFER_CALLS } from "./direct-calls.ts";
import { copyDirectly } from "./direct-client.ts";
import { ENGINE_CALLS, remoteVolumes } from "./engine-calls.ts";
import { FILE_CALLS, remoteFiles } from "./file-calls.ts";
import { VOLUME_RESPONSE_FORMAT } from "./format.ts";
import { POINT_CALLS, remotePoints } from "./point-calls.ts";

/**
 * Reaches the volumes of a node from this manager, with a connection for each call. Aborting
 * `signal` closes them.
 */
export function connectVolumes(
  network: Pick<NodeNetwork, "dial" | "clock">,
  node: Node,
  signal: AbortSignal,
): VolumeAccess {
  function clientOf<T extends StreamTable>(
    protocol: ProtocolName,
    calls: T,
    to: Node = node,
  ): StreamClient<T> {
    const hostname = hostnameOf(to);
    const errors: ChannelErrors = {
      lost: (cause) => unavailable(`the connection to node ${hostname} was lost`, cause),
      invalid: (cause) => unavailable(`node ${hostname} sent an invalid message`, cause),
    };
    const dial = () =>
      dialNode(network, to, protocol, { signal }).catch((cause: unknown) => {
        throw unavailable(`cannot reach node ${hostname}: ${messageOf(cause)}`, cause);
      });
    const server = { id: to.id, hostname };
    return new StreamClient(
      { calls, format: VOLUME_RESPONSE_FORMAT },
      { dial, signal, errors, server },
    );
  }
  const offersOf = (to: Node) => clientOf(PROTOCOLS.volumeOffers.name, OFFER_CALLS, to);

  return {
    ...remoteVolumes(clientOf(PROTOCOLS.volumes.name, ENGINE_CALLS)),
    files: remoteFiles(clientOf(PROTOCOLS.volumeFiles.name, FILE_CALLS)),
    copies: remoteCopies(clientOf(PROTOCOLS.volumeCopies.name, COPY_CALLS)),
    points: remotePoints(clientOf(PROTOCOLS.volumePoints.name, POINT_CALLS)),
    copyFrom: (source, request, progress) =>
      copyDirectly({ source, target: node, offersOf, clock: network.clock }, request, progress),
  };
}

function unavailable(message: string, cause: unknown): TaskAccessError {
  return new TaskAccessError("unavailable", message, { cause });
}
