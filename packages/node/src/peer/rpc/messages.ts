import * as z from "zod";
import { NodeError } from "../../base/errors.ts";
import { decodeJson } from "../json.ts";
import { RPC_MESSAGE_BYTES_MAX } from "../limits.ts";

/** A call between managers. */
export interface RpcRequest {
  readonly id: number;
  readonly method: string;
  readonly params: unknown;
}

/** An error that is thrown again by the caller. */
export interface RpcFailure {
  readonly name: string;
  readonly code: string;
  readonly message: string;
}

export type RpcResponse =
  | { readonly id: number; readonly result: unknown }
  | { readonly id: number; readonly error: RpcFailure };

const id = z.number().int().nonnegative();
const requestSchema = z.object({ id, method: z.string().max(64), params: z.unknown() });
const responseSchema = z.union([
  z.object({
    id,
    error: z.object({ name: z.string(), code: z.string(), message: z.string() }),
  }),
  z.object({ id, result: z.unknown() }),
]);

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
