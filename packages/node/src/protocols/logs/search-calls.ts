import { type LogFinding, type Node, type NodeLogs, TaskAccessError } from "@waggle/swarm-state";
import { LOG_SEARCH_TEXT_BYTES_MAX, orTimeout } from "@waggle/swarm-state/internal";
import type { Connection } from "@waggle/transport";
import * as z from "zod";
import { type Clock, timeoutSignal } from "../../base/clock.ts";
import { dialNode } from "../../peer/network/dial.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import { StreamClient } from "../../peer/streams/client.ts";
import { serveStream, type StreamHandlers } from "../../peer/streams/server.ts";
import { LOG_PRUNE_MS_MAX, LOG_SEARCH_SILENCE_MS } from "../limits.ts";
import { VOLUME_RESPONSE_FORMAT } from "../volumes/format.ts";
import { decodeFindings, encodeFindings } from "./findings.ts";

/**
 * Time for a connection to a node whose logs are searched. After it, the search names the node and
 * continues without it.
 */
const LOG_SEARCH_DIAL_MS = 4_000;

const texts = z.array(z.string()).readonly();
const stacks = z.array(z.object({ name: z.string(), sinceMs: z.number() })).readonly();

/** The calls of `log-search/1`. */
const CALLS = {
  search: {
    request: z.object({
      stack: z.string().optional(),
      names: texts.optional(),
      text: z.string().max(LOG_SEARCH_TEXT_BYTES_MAX).optional(),
      sinceMs: z.number().optional(),
      untilMs: z.number().optional(),
      tail: z.number().int().nonnegative().optional(),
      except: z.object({ taskIds: texts, createdAfterMs: z.number() }).optional(),
      rights: z.object({ stacks, serviceIds: texts }).optional(),
    }),
    receives: "bytes",
  },
  prune: { request: z.looseObject({}), answer: z.object({ bytes: z.number() }) },
} as const;

const PROTOCOL = { calls: CALLS, format: VOLUME_RESPONSE_FORMAT };

/** Serves one call of a manager. Never rejects. */
export async function serveLogSearch(
  connection: Connection,
  logs: NodeLogs,
  clock: Clock,
): Promise<void> {
  const accept = (_request: unknown, signal: AbortSignal): StreamHandlers<typeof CALLS> => ({
    search: (search) => encodeFindings(logs.search(search, signal), clock),
    prune: async () => ({ bytes: await logs.prune() }),
  });
  await serveStream(connection, PROTOCOL, { clock, accept });
}

/**
 * The logs of another node. The calls fail with a TaskAccessError, whose message says why the node
 * gave no response.
 */
export function connectLogs(network: Pick<NodeNetwork, "dial" | "clock">, node: Node): NodeLogs {
  const { clock } = network;
  const dial = () =>
    dialNode(network, node, PROTOCOLS.logSearch.name, {
      signal: timeoutSignal(clock, LOG_SEARCH_DIAL_MS),
    }).catch((cause: unknown) => {
      throw noAnswer(cause);
    });
  const errors = { lost: noAnswer, invalid: noAnswer };
  const connect = (signal: AbortSignal) => new StreamClient(PROTOCOL, { dial, signal, errors });
  return {
    async *search(search, signal): AsyncGenerator<LogFinding> {
      const call = await connect(signal).open({ type: "search", ...search });
      try {
        yield* decodeFindings(withIdleTimeout(call.channel.bytes(), clock), clock);
        if ((await orTimeout(clock, LOG_SEARCH_SILENCE_MS, call.readResponse())) === "timeout") {
          throw noAnswer();
        }
      } finally {
        call.channel.close();
      }
    },
    prune: async () =>
      (await connect(timeoutSignal(clock, LOG_PRUNE_MS_MAX)).call({ type: "prune" })).bytes,
  };
}

async function* withIdleTimeout(chunks: AsyncGenerator<Uint8Array>, clock: Clock) {
  for (;;) {
    const next = await orTimeout(clock, LOG_SEARCH_SILENCE_MS, chunks.next());
    if (next === "timeout") throw noAnswer();
    if (next.done === true) return;
    yield next.value;
  }
}

function noAnswer(cause?: unknown): TaskAccessError {
  return new TaskAccessError("unavailable", "it does not answer", { cause });
}
