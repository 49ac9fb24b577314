import type { Clock } from "../../base/clock.ts";
import { codeOf, messageOf } from "../../base/errors.ts";
import { RPC_CALLS_IN_FLIGHT_MAX } from "../limits.ts";
import type { RpcConnection } from "./client.ts";
import { decodeRpcRequest, encodeRpc, type RpcRequest, type RpcResponse } from "./messages.ts";

/** Executes a call. Errors are sent to the caller with their name, code and message. */
export type RpcHandler = (method: string, params: unknown) => Promise<unknown>;

/** Answers the calls of a connection until it ends. Calls run concurrently. An invalid frame closes the connection. */
export async function serveRpc(connection: RpcConnection, handler: RpcHandler): Promise<void> {
  let inFlight = 0;
  try {
    for await (const frame of connection.frames) {
      const request = decodeRpcRequest(frame);
      if (inFlight >= RPC_CALLS_IN_FLIGHT_MAX) {
        await connection.send(
          encodeRpc(
            failure(request.id, "unavailable", "too many calls at the same time; try again later"),
          ),
        );
        continue;
      }
      inFlight += 1;
      void answer(request, handler)
        .then((response) => connection.send(encodeAnswer(response)))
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
  handler: RpcHandler,
): void {
  const cancel = clock.setTimer(timeoutMs, () => connection.destroy(), { ref: false });
  void serveRpc(connection, handler).then(cancel);
}

async function answer(request: RpcRequest, handler: RpcHandler): Promise<RpcResponse> {
  try {
    return { id: request.id, result: (await handler(request.method, request.params)) ?? null };
  } catch (error) {
    const name = error instanceof Error ? error.name : "Error";
    return { id: request.id, error: { name, code: codeOf(error), message: messageOf(error) } };
  }
}

function encodeAnswer(response: RpcResponse): Uint8Array {
  try {
    return encodeRpc(response);
  } catch (error) {
    return encodeRpc(failure(response.id, codeOf(error), messageOf(error)));
  }
}

function failure(id: number, code: string, message: string): RpcResponse {
  return { id, error: { name: "NodeError", code, message } };
}
