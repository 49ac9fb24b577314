import { TaskAccessError, type VolumeAccess } from "@waggle/swarm-state";
import { onAbort, serializeError } from "@waggle/swarm-state/internal";
import { type Connection, parseAddress } from "@waggle/transport";
import { messageOf } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import type { Channel, ChannelErrors } from "../../peer/streams/channel.ts";
import { StreamClient } from "../../peer/streams/client.ts";
import type { OpenCall } from "../../peer/streams/open-call.ts";
import { progressSender, serveStream } from "../../peer/streams/server.ts";
import type { RequestOf, ResponseOf } from "../../peer/streams/table.ts";
import { CHANGE_CALLS, OFFER_CALLS } from "./direct-calls.ts";
import { sentError, VOLUME_RESPONSE_FORMAT as format } from "./format.ts";

/** After a connection to a node has failed, its copies go through the leader for this time. */
const DIRECT_COPY_RETRY_MS = 300_000;

/** A copy that is cancelled after the source was silent for this time counts as such a failure. */
const DIRECT_COPY_SILENCE_MS = 30_000;

/** The manager puts the name of the source before these messages. */
const LINK_ERRORS: ChannelErrors = {
  lost: (cause) =>
    new TaskAccessError("unavailable", "its connection to the node of the copy was lost", {
      cause,
    }),
  invalid: (cause) => new TaskAccessError("unavailable", "it sent an invalid message", { cause }),
};

type Request<Name extends keyof typeof OFFER_CALLS> = RequestOf<typeof OFFER_CALLS, Name>;
type FetchAnswer = ResponseOf<typeof OFFER_CALLS.fetch>;

export interface DirectCopyServerOptions {
  readonly network: Pick<NodeNetwork, "dial" | "clock" | "random">;
  readonly open: (signal: AbortSignal) => Promise<VolumeAccess>;
  readonly logger: Logger;
}

interface Offer {
  readonly request: Request<"offer">;
  /** Aborted when the manager's connection has ended. */
  readonly ended: AbortSignal;
}

/**
 * Sends the changes of volumes to other nodes, and fetches theirs. Both sides work only while the
 * manager that asked for it stays connected. The methods never reject.
 */
export class DirectCopyServer {
  readonly #options: DirectCopyServerOptions;
  /** The offers that nobody has redeemed, by their tickets. */
  readonly #offers = new Map<string, Offer>();
  /** The ids of the nodes to which a connection has failed recently. */
  readonly #avoided = new Set<string>();

  constructor(options: DirectCopyServerOptions) {
    this.#options = options;
  }

  /** Serves one call of `volume-offers/1`. */
  async serveManager(connection: Connection): Promise<void> {
    await serveStream(
      connection,
      { calls: OFFER_CALLS, format },
      {
        clock: this.#options.network.clock,
        accept: () => ({
          offer: (request, { channel }) => this.#offer(request, channel),
          fetch: (request, { channel }) => this.#fetch(request, channel),
        }),
      },
    );
  }

  /** Serves one call of `volume-changes/1`. */
  async serveNode(connection: Connection, nodeId: string | undefined): Promise<void> {
    const { network, open } = this.#options;
    await serveStream(
      connection,
      { calls: CHANGE_CALLS, format },
      {
        clock: network.clock,
        accept: async ({ ticket }, signal) => {
          const offer = this.#offers.get(ticket);
          if (offer === undefined || offer.request.targetId !== nodeId) {
            throw new TaskAccessError("unavailable", "no manager has asked for this copy");
          }
          this.#offers.delete(ticket);
          onAbort(offer.ended, () => connection.destroy());
          const { copies } = await open(signal);
          return { redeem: () => copies.changes({ ...offer.request.copy, acceptsZstd: true }) };
        },
      },
    );
  }

  async #offer(request: Request<"offer">, channel: Channel): Promise<void> {
    const ticket = Buffer.from(this.#options.network.random.bytes(16)).toString("hex");
    this.#offers.set(ticket, { request, ended: channel.signal });
    channel.sendMessage({ ticket });
    await new Promise<void>((resolve) => onAbort(channel.signal, resolve));
    this.#offers.delete(ticket);
  }

  async #fetch({ copy, ticket, source }: Request<"fetch">, channel: Channel): Promise<FetchAnswer> {
    const { network, open } = this.#options;
    const { clock } = network;
    const askedAtMs = clock.awake();
    const { copies } = await open(channel.signal);
    const connection = await this.#dial(source, channel.signal);
    if (connection === undefined) return { outcome: "unreachable" };

    let bytes = 0;
    const progress = progressSender(channel, clock, () => Buffer.from(String(bytes)));
    const redeemed = Promise.withResolvers<OpenCall<unknown>>();
    const failed = Promise.withResolvers<FetchAnswer>();
    const changes = this.#download(redeemed.promise, source.id);
    async function* counted(): AsyncGenerator<Uint8Array> {
      try {
        for await (const data of changes) {
          bytes += data.length;
          progress();
          yield data;
        }
      } catch (error) {
        failed.resolve({
          outcome: "source-failed",
          failure: sentError.parse(serializeError(error)),
        });
        throw error;
      }
    }
    const nowMs = copy.nowMs === undefined ? undefined : copy.nowMs + clock.awake() - askedAtMs;
    const copied = copies
      .receive({ ...copy, nowMs }, counted(), progress)
      .then((result) => ({ outcome: "copied" as const, result, bytes }));
    // The source begins after the receiver, or the copy would seem newer than it is.
    const dial = () => Promise.resolve(connection);
    const options = { dial, signal: channel.signal, errors: LINK_ERRORS };
    const client = new StreamClient({ calls: CHANGE_CALLS, format }, options);
    redeemed.resolve(client.open({ type: "redeem", ticket }));
    return Promise.race([failed.promise, copied]).finally(() => connection.destroy());
  }

  /** Resolves to `undefined` if the copy should go through the manager. */
  async #dial(
    { id, address }: Request<"fetch">["source"],
    signal: AbortSignal,
  ): Promise<Connection | undefined> {
    if (this.#avoided.has(id)) return undefined;
    const { network } = this.#options;
    return network
      .dial(parseAddress(address), PROTOCOLS.volumeChanges.name, { nodeId: id, signal })
      .catch((error: unknown) => {
        signal.throwIfAborted();
        this.#avoid(id, messageOf(error));
        return undefined;
      });
  }

  async *#download(
    opening: Promise<OpenCall<unknown>>,
    nodeId: string,
  ): AsyncGenerator<Uint8Array> {
    const { clock } = this.#options.network;
    const call = await opening;
    let waitsSinceMs = clock.awake();
    try {
      for await (const data of call.channel.bytes()) {
        yield data;
        waitsSinceMs = clock.awake();
      }
    } catch (error) {
      // A path may admit a connection and then drop its data. The leader's paths may still work.
      const isSilent = clock.awake() - waitsSinceMs >= DIRECT_COPY_SILENCE_MS;
      if (isSilent) this.#avoid(nodeId, "the connection has stalled");
      throw error;
    }
    await call.readResponse();
  }

  #avoid(nodeId: string, error: string): void {
    const { network, logger } = this.#options;
    if (this.#avoided.has(nodeId)) return;
    logger.warn("copies from another node go through the leader", { nodeId, error });
    this.#avoided.add(nodeId);
    network.clock.setTimer(DIRECT_COPY_RETRY_MS, () => this.#avoided.delete(nodeId), {
      ref: false,
    });
  }
}
