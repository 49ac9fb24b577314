import type * as z from "zod";
import { NodeError } from "../base/errors.ts";

/**
 * Reads a JSON message of another node. `what` names it in the error.
 * @throws NodeError `protocol`
 */
export function decodeJson<T>(
  frame: Uint8Array,
  schema: z.ZodType<T>,
  what: string,
  bytesMax = Infinity,
): T {
  if (frame.length > bytesMax) throw new NodeError("protocol", `oversized ${what}`);
  try {
    return schema.parse(JSON.parse(Buffer.from(frame).toString("utf8")));
  } catch (cause) {
    throw new NodeError("protocol", `another node sent an invalid ${what}`, { cause });
  }
}
