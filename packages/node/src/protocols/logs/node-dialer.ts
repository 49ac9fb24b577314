import { createConcurrencyLimiter } from "@waggle/swarm-state/internal";
import type { Connection } from "@waggle/transport";
import { CONCURRENT_DIALS_MAX } from "../../peer/limits.ts";
import type { DialPacer } from "./dial-pacer.ts";

interface NodeDials {
  readonly inTurn: ReturnType<typeof createConcurrencyLimiter>;
  count: number;
  /** The error of the last dial that has ended, if it failed. */
  failure: { readonly error: unknown } | undefined;
}

/**
 * Opens the connections for the logs of tasks, few at a time to each node. When one fails, those
 * that wait for the same node fail with it. So a silent node costs one timeout, however many tasks
 * it has.
 */
export class NodeDialer {
  readonly #untilTurn: DialPacer;
  readonly #byNode = new Map<string, NodeDials>();

  constructor(untilTurn: DialPacer) {
    this.#untilTurn = untilTurn;
  }

  async dial(
    nodeId: string,
    connect: () => Promise<Connection>,
    signal: AbortSignal,
  ): Promise<Connection> {
    const dials = this.#byNode.get(nodeId) ?? {
      inTurn: createConcurrencyLimiter(CONCURRENT_DIALS_MAX),
      count: 0,
      failure: undefined,
    };
    this.#byNode.set(nodeId, dials);
    dials.count += 1;
    const knownFailure = dials.failure;
    try {
      return await dials.inTurn(async () => {
        if (dials.failure !== undefined && dials.failure !== knownFailure) {
          throw dials.failure.error;
        }
        await this.#untilTurn(signal);
        try {
          const connection = await connect();
          dials.failure = undefined;
          return connection;
        } catch (error) {
          if (!signal.aborted) dials.failure = { error };
          throw error;
        }
      });
    } finally {
      dials.count -= 1;
      if (dials.count === 0) this.#byNode.delete(nodeId);
    }
  }
}
