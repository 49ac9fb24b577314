import { text } from "node:stream/consumers";
import { readResponseText } from "../engine/query-engine.ts";
import { requestHeaders } from "../engine/headers.ts";
import { eventsPath, eventsWithNames } from "../engine/network-names.ts";
import { awaitResponse, requestEngine } from "../engine/request-engine.ts";
import { EngineApiError, messageOf } from "../errors.ts";
import type { Exchange } from "../http/exchange.ts";
import { ENGINE_TIMEOUT_MS } from "../limits.ts";
import type { LocalEngine } from "../ports.ts";
import type { EventRequest } from "./event-request.ts";

/** An event of the Docker Engine, as it wrote it. */
export interface EngineEvent {
  readonly timeUs: number;
  readonly line: string;
}

/** The events of the node's Docker Engine for one client. */
export interface EngineEvents {
  /**
   * Events before the request, oldest first. They are read in full, so that they can be merged with
   * the swarm's by time.
   */
  readonly past: readonly EngineEvent[];
  /** Later ones, in whole lines. Absent if the client wants none. */
  readonly coming?: AsyncIterable<string> | undefined;
}

/**
 * Opens the Engine's past and future events. Both requests to the Engine end with `signal`.
 * @throws EngineApiError 503 if the Engine does not respond.
 */
export async function openEngineEvents(
  engine: LocalEngine,
  exchange: Exchange,
  { sinceUs, untilUs, signal }: EventRequest & { readonly signal: AbortSignal },
): Promise<EngineEvents> {
  const openRange = (times: Record<string, string>): Promise<AsyncIterable<string>> =>
    requestEvents(engine, exchange, { times, signal });
  const cutUs = (Math.floor(exchange.ports.now()) - 1) * 1_000;
  const hasPast = (sinceUs ?? untilUs) !== undefined && (sinceUs ?? 0) <= cutUs;
  const isAllPast = untilUs !== undefined && untilUs <= cutUs;
  try {
    if (!hasPast) return { past: [], coming: await openRange({}) };
    if (isAllPast) return { past: await readPast(await openRange({})) };
    const cut = `${Math.floor(cutUs / 1e6)}.${String(cutUs % 1e6).padStart(6, "0")}`;
    const past = await readPast(await openRange({ until: `${cut}000` }));
    return { past, coming: await openRange({ since: `${cut}001` }) };
  } catch (cause) {
    throw new EngineApiError(
      503,
      `the container engine of this node does not send its events: ${messageOf(cause)}. For only those of the swarm, use --filter scope=swarm`,
      { cause },
    );
  }
}

/** Repeats the client's request with other times. */
async function requestEvents(
  engine: LocalEngine,
  { ports, request, query }: Exchange,
  { times, signal }: { readonly times: Record<string, string>; readonly signal: AbortSignal },
): Promise<AsyncIterable<string>> {
  signal.throwIfAborted();
  const search = new URLSearchParams({ ...Object.fromEntries(query), ...times });
  const path = eventsPath(ports, `${(request.url ?? "").split("?")[0] ?? ""}?${search.toString()}`);
  const sent = requestEngine(engine, { method: "GET", path, headers: requestHeaders() });
  signal.addEventListener("abort", () => sent.destroy(), { once: true });
  const timer = setTimeout(() => sent.destroy(new Error("no answer in time")), ENGINE_TIMEOUT_MS);
  const answer = await awaitResponse(sent.end()).finally(() => clearTimeout(timer));
  if (answer.statusCode !== 200) throw new Error((await text(answer)).trim());
  return eventsWithNames(ports, answer);
}

async function readPast(events: AsyncIterable<string>): Promise<EngineEvent[]> {
  return (await readResponseText(events))
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => {
      const { timeNano = 0 } = JSON.parse(line) as { readonly timeNano?: number };
      return { timeUs: timeNano / 1_000, line: `${line}\n` };
    });
}
