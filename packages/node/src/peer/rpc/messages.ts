import * as z from "zod";
import { NodeError } from "../../base/errors.ts";
import { decodeJson } from "../json.ts";
import { RPC_MESSAGE_BYTES_MAX } from "../limits.ts";

const id = z.number().int().nonnegative();
const requestSchema = z.object({ id, method: z.string().max(64), params: z.unknown() });
/** A call to another node. */
export type RpcRequest = z.output<typeof requestSchema>;

const failureSchema = z.object({ name: z.string(), code: z.string(), message: z.string() });
/** An error that is thrown again by the caller. */
export type RpcFailure = z.output<typeof failureSchema>;

const responseSchema = z.union([
  z.object({ id, error: failureSchema }),
  z.object({ id, result: z.unknown() }),
]);
export type RpcResponse = z.output<typeof responseSchema>;

export function encodeRpc(message: RpcRequest | RpcResponse): Uint8Array {
  const bytes = Buffer.from(JSON.stringify(message));
  if (bytes.length > RPC_MESSAGE_BYTES_MAX) {
    throw new NodeError(
      "invalid-argument",
      `the message has ${bytes.length} bytes; the limit is ${RPC_MESSAGE_BYTES_MAX}`,
    );
  }
  return bytes;
}

export function decodeRpcRequest(frame: Uint8Array): RpcRequest {
  return decodeJson(frame, requestSchema, "message", RPC_MESSAGE_BYTES_MAX);
}

export function decodeRpcResponse(frame: Uint8Array): RpcResponse {
  return decodeJson(frame, responseSchema, "message", RPC_MESSAGE_BYTES_MAX);
}
