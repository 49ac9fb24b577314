import { hostnameOf, TaskAccessError } from "@waggle/swarm-state";
import type { Node, VolumeAccess } from "@waggle/swarm-state";
import { messageOf } from "../../base/errors.ts";
import { dialNode } from "../../peer/network/dial-node.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import { Channel } from "../task-access/channel.ts";
import { answerSchema, type VolumeAnswer, type VolumeRequest } from "./messages.ts";

/** Reaches the volumes of a node from this manager, with a connection for each call. Aborting `signal` closes them. */
export function connectVolumes(
  network: Pick<NodeNetwork, "dial">,
  node: Node,
  signal: AbortSignal,
): VolumeAccess {
  const hostname = hostnameOf(node);
  const lost = (cause: unknown): never => {
    throw new TaskAccessError("unavailable", `the connection to node ${hostname} was lost`, {
      cause,
    });
  };
  const open = async (request: VolumeRequest): Promise<Channel> => {
    const connection = await dialNode(network, node, PROTOCOLS.volumes.name, { signal }).catch(
      (cause: unknown) => {
        throw new TaskAccessError(
          "unavailable",
          `cannot reach node ${hostname}: ${messageOf(cause)}`,
          { cause },
        );
      },
    );
    const channel = new Channel(connection);
    if (signal.aborted) channel.close();
    signal.addEventListener("abort", () => channel.close(), { signal: channel.signal });
    channel.sendMessage(request);
    return channel;
  };
  const answerOf = async (channel: Channel): Promise<VolumeAnswer> => {
    const answer = await channel
      .nextMessage(answerSchema)
      .catch(lost)
      .finally(() => channel.close());
    if (answer.error === undefined) return answer;
    throw new TaskAccessError(answer.error.code, `node ${hostname}: ${answer.error.message}`);
  };
  async function* download(request: VolumeRequest): AsyncGenerator<Uint8Array> {
    const channel = await open(request);
    try {
      try {
        yield* channel.bytes();
      } catch (cause) {
        lost(cause);
      }
      await answerOf(channel);
    } finally {
      channel.close();
    }
  }
  return {
    inspect: async (name) => (await answerOf(await open({ type: "inspect", name }))).facts,
    read: (name) => download({ type: "read", name }),
    async *checksums(name) {
      for await (const data of download({ type: "checksums", name }))
        yield Buffer.from(data).toString();
    },
    write: async (name, archive, options) => {
      const channel = await open({ type: "write", name, ...options });
      const answer = answerOf(channel);
      // An error of the archive says more than the end of the connection that it causes.
      await Promise.race([answer, upload(channel, archive).then(() => answer)]).finally(() =>
        channel.close(),
      );
    },
    discard: async (name, moveId) => {
      await answerOf(await open({ type: "discard", name, moveId }));
    },
  };
}

/** Rejects only with errors of the archive. Its end is not sent then, so the node does not take a part for the whole. */
async function upload(channel: Channel, archive: AsyncIterable<Uint8Array>): Promise<void> {
  for await (const data of archive) {
    await channel.sendData(data).catch(() => undefined);
    if (channel.signal.aborted) return;
  }
  channel.endData();
}
