import { createHash } from "node:crypto";
import type { ManagerPeer } from "@waggle/swarm-state";
import type { Client } from "@waggle/swarm-state/calls";
import { sleep, withDeadline } from "@waggle/swarm-state/internal";
import { type Connection, isTransportError, parseAddress } from "@waggle/transport";
import { messageOf } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";
import type { GossipNetwork } from "../../peer/gossip/gossip-network.ts";
import { dialMoved } from "../../peer/network/dial.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import { clientOf, RemoteError, RpcClient, RpcLostError } from "../../peer/rpc/client.ts";
import type { BlobDialer } from "../blobs/client.ts";
import { type TrackedBlob, TRACKER_CALLS, type WorkerSource } from "./calls.ts";
import type { PieceList } from "./pieces.ts";
import type { Progress } from "./source-tree.ts";

/**
 * Timeout of a handshake or a call. It is long, because workers that give up on a busy tracker form
 * a second tree at the next manager.
 */
const TRACKER_TIMEOUT_MS = 7_000;

/** Rounds over the managers for the pieces. Thousands of workers may overload them for a moment. */
const PIECES_ROUNDS = 3;
const PIECES_ROUND_PAUSE_MS = 1_000;

/** Time in which a manager must have read the blob to compute its pieces, besides 1 s per 10 MB. */
const PIECES_TIMEOUT_MS = 10_000;
const PIECES_BYTES_PER_MS = 10_000;

export interface TrackerClientOptions extends BlobDialer {
  readonly network: Pick<NodeNetwork, "dial" | "clock" | "random">;
  readonly gossip: Pick<GossipNetwork, "addressOf" | "stateOf">;
  readonly logger: Logger;
  readonly managers: () => readonly ManagerPeer[];
}

interface OpenTracker {
  readonly calls: Client<typeof TRACKER_CALLS>;
  readonly close: () => void;
}

/**
 * Calls the tracker of one blob. All workers try the managers in the same order, which depends on
 * the digest. So they meet at one tracker, and the layers of an image have different ones.
 */
export class TrackerClient {
  readonly #blob: TrackedBlob;
  readonly #options: TrackerClientOptions;
  readonly #closed = new AbortController();
  #tracker: OpenTracker | undefined;

  constructor(blob: TrackedBlob, options: TrackerClientOptions) {
    this.#blob = blob;
    this.#options = options;
  }

  /** `undefined` if no manager tracks the blob. */
  async pieces(): Promise<PieceList | undefined> {
    const { clock, random } = this.#options.network;
    const { logger } = this.#options;
    const blob = this.#blob;
    for (let round = 1; !this.#closed.signal.aborted; round++) {
      const { answer, errors } = await this.#ask(async ({ pieces }) => {
        const deadlineMs = clock.awake() + PIECES_TIMEOUT_MS + blob.size / PIECES_BYTES_PER_MS;
        while (clock.awake() < deadlineMs) {
          const digests = await pieces({ blob });
          if (digests !== null) return digests;
        }
        throw new RemoteError({ name: "Error", code: "timeout", message: "its disk is too slow" });
      });
      if (answer !== undefined) return { size: blob.size, digests: Buffer.from(answer, "base64") };
      if (round === PIECES_ROUNDS || errors.every(isRefusal)) {
        const fields = { digest: blob.digest, errors: errors.map(messageOf) };
        logger.info("no manager tracks a blob; reading it from the managers", fields);
        return undefined;
      }
      await sleep(clock, random.next() * PIECES_ROUND_PAUSE_MS, this.#closed.signal);
    }
    return undefined;
  }

  /** Resolves to the worker to read from, or `null` for the managers. `undefined`: no answer. */
  async report(progress: Progress): Promise<WorkerSource | null | undefined> {
    const { answer } = await this.#ask(({ report }) => report({ blob: this.#blob, ...progress }));
    return answer;
  }

  close(): void {
    this.#closed.abort();
    this.#tracker?.close();
  }

  /** Tries the open connection, and then each manager. The first that answers stays connected. */
  async #ask<T>(
    call: (calls: OpenTracker["calls"]) => Promise<T>,
  ): Promise<{ answer?: T; errors: unknown[] }> {
    const errors: unknown[] = [];
    let untried: ManagerPeer[] | undefined;
    while (!this.#closed.signal.aborted) {
      if (this.#tracker === undefined) {
        const manager = (untried ??= this.#rankManagers()).shift();
        if (manager === undefined) break;
        this.#tracker = this.#open(manager);
      }
      try {
        return { answer: await call(this.#tracker.calls), errors };
      } catch (error) {
        errors.push(error instanceof RpcLostError ? (error.cause ?? error) : error);
        this.#tracker.close();
        this.#tracker = undefined;
      }
    }
    return { errors };
  }

  /** Rendezvous hashing. Managers that gossip has declared dead come last. */
  #rankManagers(): ManagerPeer[] {
    const { managers, gossip } = this.#options;
    const rankOf = ({ nodeId }: ManagerPeer): number => {
      const hash = createHash("sha256").update(`${this.#blob.digest} ${nodeId}`).digest();
      return hash.readUInt32BE() + (gossip.stateOf(nodeId) === "dead" ? 2 ** 32 : 0);
    };
    return [...managers()].sort((a, b) => rankOf(a) - rankOf(b));
  }

  #open({ nodeId, address }: ManagerPeer): OpenTracker {
    const { network, gossip, linkDelay } = this.#options;
    const { signal } = this.#closed;
    const addresses = { stored: parseAddress(address), announced: gossip.addressOf(nodeId) };
    const dial = (signal: AbortSignal): Promise<Connection> =>
      linkDelay.measure(
        dialMoved(network, addresses, PROTOCOLS.blobTracker.name, {
          nodeId,
          signal,
          hasDeadline: true,
        }),
      );
    const rpc = new RpcClient(
      () => withDeadline(network.clock, linkDelay.extend(TRACKER_TIMEOUT_MS), dial, signal),
      network.clock,
    );
    const options = { timeoutMs: TRACKER_TIMEOUT_MS, signal };
    return {
      calls: clientOf(TRACKER_CALLS, (method, params) => rpc.call(method, params, options)),
      close: () => rpc.close(),
    };
  }
}

/** Whether a manager has declined, as opposed to not answering. */
function isRefusal(error: unknown): boolean {
  return error instanceof RemoteError || (isTransportError(error) && error.reason !== undefined);
}
