// The download of a search has one finding in each line, as JSON. An empty line is a keepalive.
import type { LogFinding } from "@waggle/swarm-state";
import { orTimeout } from "@waggle/swarm-state/internal";
import * as z from "zod";
import { type Clock, yieldToEventLoop } from "../../base/clock.ts";
import { NodeError } from "../../base/errors.ts";
import { decodeJson } from "../../peer/json.ts";
import { LOG_BATCH_BYTES, LOG_FRAME_BYTES_MAX } from "../limits.ts";
import { decodeLogMessage, encodeLogLines } from "./messages.ts";

/** Time after which a node that searches sends what it has found, or a keepalive. */
const LOG_SEARCH_KEEPALIVE_MS = 500;

const findingSchema = z.union([
  z.object({
    origin: z.object({
      taskId: z.string(),
      serviceId: z.string(),
      service: z.string(),
      stack: z.string().optional(),
      replica: z.number().optional(),
    }),
    /** A frame of `logs/1`, in base64. */
    frame: z.string(),
  }),
  z.object({ backlog: z.number().int().nonnegative() }),
  z.object({ problem: z.string() }),
]);

/** Encodes search results, yielding at least once per `LOG_SEARCH_KEEPALIVE_MS`. */
export async function* encodeFindings(
  findings: AsyncIterable<LogFinding>,
  clock: Clock,
): AsyncGenerator<Uint8Array> {
  const iterator = findings[Symbol.asyncIterator]();
  let text = "";
  /** Resolves to whether more findings follow. */
  const collect = async (): Promise<boolean> => {
    while (text.length < LOG_BATCH_BYTES) {
      const next = await iterator.next();
      if (next.done === true) return false;
      text += `${JSON.stringify(encode(next.value))}\n`;
    }
    return true;
  };
  try {
    for (let batch = collect(); ;) {
      const hasMore = await orTimeout(clock, LOG_SEARCH_KEEPALIVE_MS, batch);
      const data = Buffer.from(`${text}\n`);
      text = "";
      yield data;
      if (hasMore === false) return;
      if (hasMore === true) batch = collect();
    }
  } finally {
    await iterator.return?.();
  }
}

function encode(finding: LogFinding): z.output<typeof findingSchema> {
  if (!("lines" in finding)) return finding;
  return {
    origin: finding.origin,
    frame: encodeLogLines(finding.lines).toBase64(),
  };
}

/** @throws NodeError `protocol` */
export async function* decodeFindings(
  chunks: AsyncIterable<Uint8Array>,
  clock: Clock,
): AsyncGenerator<LogFinding> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of chunks) {
    rest = Buffer.concat([rest, chunk]);
    for (let end = rest.indexOf("\n"); end >= 0; end = rest.indexOf("\n")) {
      if (end > 0) yield decode(rest.subarray(0, end));
      rest = rest.subarray(end + 1);
    }
    if (rest.length > 2 * LOG_FRAME_BYTES_MAX) {
      throw new NodeError("protocol", "it sent a line that is too long");
    }
    await yieldToEventLoop(clock);
  }
}

function decode(json: Uint8Array): LogFinding {
  const finding = decodeJson(json, findingSchema, "result of a search");
  if (!("frame" in finding)) return finding;
  return { origin: finding.origin, ...decodeLogMessage(Buffer.from(finding.frame, "base64")) };
}
