import * as z from "zod";
import type { StreamProtocol, StreamTable } from "../../peer/streams/table.ts";
import { ACCESS_RESPONSE_FORMAT, taskId } from "../task-access/calls.ts";

const request = z.object({ taskId, port: z.number().int().min(1).max(65_535) });

/*
 * The conversation of `connect`:
 *
 *   node → manager   the message `started`; the task's data and their end; the answer when both sides have ended
 *   manager → node   after `started`, the client's data and their end
 *
 * A side whose TCP connection has failed closes the channel without the end of its data.
 */
export const FORWARD_CALLS = {
  check: { request },
  connect: { request, receives: "conversation" },
} as const satisfies StreamTable;

/** `port-forward/1`, with one connection between the nodes for each forwarded one. */
export const FORWARD_PROTOCOL: StreamProtocol<typeof FORWARD_CALLS> = {
  calls: FORWARD_CALLS,
  format: ACCESS_RESPONSE_FORMAT,
};
