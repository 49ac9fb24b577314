import type { Server } from "@waggle/swarm-state/calls";
import type { Clock } from "../../base/clock.ts";
import { codeOf, messageOf, NodeError } from "../../base/errors.ts";
import { RPC_CALLS_IN_FLIGHT_MAX } from "../limits.ts";
import type { RpcConnection } from "./client.ts";
import { decodeRpcRequest, encodeRpc, type RpcRequest } from "./messages.ts";

/**
 * Handles the calls of a connection until it ends. Calls run concurrently. An invalid frame closes
 * the connection.
 */
export async function serveRpc(connection: RpcConnection, handler: Server): Promise<void> {
  let inFlight = 0;
  try {
    for await (const frame of connection.frames) {
      const request = decodeRpcRequest(frame);
      if (inFlight >= RPC_CALLS_IN_FLIGHT_MAX) {
        const error = new NodeError(
          "unavailable",
          "too many calls at the same time; try again later",
        );
        await connection.send(encodeFailure(request.id, error));
        continue;
      }
      inFlight += 1;
      void handleCall(request, handler)
        .then((response) => connection.send(response))
        .catch(() => connection.destroy())
        .finally(() => {
          inFlight -= 1;
        });
    }
  } catch {
    connection.destroy();
  }
}

/** As {@link serveRpc}, but closes the connection after `timeoutMs`. */
export function serveRpcFor(
  connection: RpcConnection,
  clock: Clock,
  timeoutMs: number,
  handler: Server,
): void {
  const cancel = clock.setTimer(timeoutMs, () => connection.destroy(), { ref: false });
  void serveRpc(connection, handler).then(cancel);
}

/** Runs a call and encodes its response. An oversized result becomes an error response. */
async function handleCall(
  { id, method, params }: RpcRequest,
  handler: Server,
): Promise<Uint8Array> {
  try {
    return encodeRpc({ id, result: (await handler(method, params)) ?? null });
  } catch (error) {
    return encodeFailure(id, error);
  }
}

/** Errors are sent to the caller with their name, code and message. */
function encodeFailure(id: number, error: unknown): Uint8Array {
  const name = error instanceof Error ? error.name : "Error";
  return encodeRpc({ id, error: { name, code: codeOf(error), message: messageOf(error) } });
}
