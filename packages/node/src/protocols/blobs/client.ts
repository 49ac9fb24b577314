import { decodeBlocks } from "@waggle/client/internal/packing";
import { withPeriodicGc } from "@waggle/swarm-agent/internal";
import type { BlobReference, ManagerPeer } from "@waggle/swarm-state";
import { withDeadline } from "@waggle/swarm-state/internal";
import { type Connection, parseAddress, TransportError } from "@waggle/transport";
import { codeOf, NodeError } from "../../base/errors.ts";
import type { GossipNetwork } from "../../peer/gossip/gossip-network.ts";
import { decodeJson } from "../../peer/json.ts";
import { DIAL_TIMEOUT_MS } from "../../peer/limits.ts";
import { dialMoved } from "../../peer/network/dial.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { type ProtocolName, PROTOCOLS } from "../../peer/network/protocols.ts";
import type { LinkDelay } from "./link-delay.ts";
import {
  answerSchema,
  type BlobReplica,
  type BlobRequest,
  encode,
  isKeepalive,
  type OpenBlob,
  type StoredDelta,
} from "./messages.ts";

/** Time for which a node waits for the next frame, before it asks another manager. */
const BLOB_SILENCE_MS = 10_000;

/** How to reach other nodes. */
export interface BlobDialer {
  readonly network: Pick<NodeNetwork, "dial" | "clock">;
  readonly gossip: Pick<GossipNetwork, "addressOf">;
  readonly linkDelay: LinkDelay;
  /** Called with the bytes of each frame that carries a part of a blob. */
  readonly onReceived?: (bytes: number) => void;
}

/** The blobs of a manager on another node. */
export interface RemoteBlobReplica extends BlobReplica {
  /** Resolves when it has these blobs on its disk. It fetches them from the manager `from`. */
  copy(
    blobs: readonly BlobReference[],
    from: string,
    signal: AbortSignal,
    delta?: StoredDelta,
  ): Promise<void>;
}

/** A node that serves blobs. */
interface BlobServer extends Pick<ManagerPeer, "nodeId" | "address"> {
  readonly protocol: ProtocolName;
  /** Time for which a node waits for its next frame. */
  readonly silenceMs: number;
}

export function createRemoteReplica(dialer: BlobDialer, manager: ManagerPeer): RemoteBlobReplica {
  const server = { ...manager, protocol: PROTOCOLS.blobs.name, silenceMs: BLOB_SILENCE_MS };
  const call = async (request: BlobRequest, signal: AbortSignal): Promise<void> =>
    (await sendBlobRequest(dialer, server, request, signal)).close();
  return {
    nodeId: manager.nodeId,
    read: (blob, offset, signal) => readRemoteBlob(dialer, server, { ...blob, offset }, signal),
    verify: (blob, signal) => call({ type: "verify", ...blob }, signal),
    copy: (blobs, from, signal, delta) => call({ type: "copy", from, blobs, delta }, signal),
  };
}

/** Opens a blob on a manager or a worker. */
export async function readRemoteBlob(
  dialer: BlobDialer,
  server: BlobServer,
  wanted: Omit<Extract<BlobRequest, { type: "read" }>, "type">,
  signal: AbortSignal,
): Promise<OpenBlob> {
  const request = { type: "read", ...wanted, isPacked: true, acceptsParts: true } as const;
  const { size, next, close } = await sendBlobRequest(dialer, server, request, signal);
  let at = wanted.offset;
  async function* frames(): AsyncGenerator<Uint8Array> {
    while (at < size) {
      const frame = await next();
      if (!isKeepalive(frame)) dialer.onReceived?.(frame.length);
      yield frame;
    }
  }
  async function* chunks(): AsyncGenerator<Uint8Array> {
    try {
      for await (const chunk of decodeBlocks(frames())) {
        at += chunk.length;
        if (chunk.length > 0) yield chunk;
      }
    } finally {
      close();
    }
  }
  return { size, chunks: withPeriodicGc(chunks()) };
}

interface BlobResponseStream {
  readonly size: number;
  /** The next frame. */
  readonly next: () => Promise<Uint8Array>;
  readonly close: () => void;
}

/** @throws NodeError `unavailable`, `timeout`, `protocol`; errors of the transport. */
async function sendBlobRequest(
  { network, gossip, linkDelay }: BlobDialer,
  { nodeId, address, protocol, silenceMs }: BlobServer,
  request: BlobRequest,
  signal: AbortSignal,
): Promise<BlobResponseStream> {
  const addresses = { stored: parseAddress(address), announced: gossip.addressOf(nodeId) };
  const dial = (signal: AbortSignal): Promise<Connection> =>
    linkDelay.measure(
      dialMoved(network, addresses, protocol, { nodeId, signal, hasDeadline: true }),
    );
  const dialMs = linkDelay.extend(DIAL_TIMEOUT_MS);
  const connection = await withDeadline(network.clock, dialMs, dial, signal).catch(
    (cause: unknown) => {
      if (codeOf(cause) !== "aborted" || signal.aborted) throw cause;
      const message = `no answer from ${address} within ${dialMs / 1_000} s`;
      throw new TransportError("timeout", message, { cause });
    },
  );
  const close = (): void => {
    signal.removeEventListener("abort", close);
    connection.destroy();
  };
  signal.addEventListener("abort", close);
  const frames = connection.frames[Symbol.asyncIterator]();
  const next = async (): Promise<Uint8Array> => {
    let failure: NodeError | undefined;
    const waitMs = linkDelay.extend(silenceMs);
    const cancel = network.clock.setTimer(waitMs, () => {
      failure = new NodeError("timeout", `it sent nothing for ${waitMs / 1_000} s`);
      close();
    });
    const frame = await frames.next().catch(() => undefined);
    cancel();
    if (frame !== undefined && frame.done !== true) return frame.value;
    throw failure ?? new NodeError("unavailable", "the connection was lost");
  };
  try {
    signal.throwIfAborted();
    await connection.send(encode(request));
    for (;;) {
      const answer = decodeJson(await next(), answerSchema, "answer");
      if (answer.type === "done") return { ...answer, next, close };
      if (answer.type === "failed") throw new NodeError("unavailable", answer.message);
    }
  } catch (error) {
    close();
    throw error;
  }
}
