import type { IncomingMessage } from "node:http";
import type { Exchange, Reply } from "../http/exchange.ts";
import { ENGINE_ANSWER_BYTES_MAX } from "../limits.ts";
import type { EnginePorts } from "../ports.ts";
import { forwardToEngine, requireEngine } from "./forward.ts";
import { ENGINE_NETWORK_PREFIX, listSwarmNetworkIds } from "./node-networks.ts";
import { proxyRequest } from "./proxy.ts";

// The Docker Engine knows the swarm's networks by other names and ids. Clients get those of the
// swarm: Compose compares them, and proxies look them up to skip the ingress network. Responses are
// changed as text, because parsing would round large numbers.

const ENGINE_NAME_START = `"${ENGINE_NETWORK_PREFIX}`;

/**
 * Forwards a request that describes containers, and translates the Engine's network names in the
 * response to the swarm's.
 */
export function proxyWithNetworkNames(exchange: Exchange): Promise<Reply> {
  const { ports, request } = exchange;
  if (networkNames(ports).size === 0) return forwardToEngine(exchange);
  return proxyRequest(requireEngine(ports), exchange, {
    path: withEngineNames(ports, request.url ?? "", (wanted, name) => wanted === name),
    rewrite: (answer) => containersWithNames(ports, answer),
  });
}

/** Forwards a request for the events of the Docker Engine. */
export function proxyEvents(exchange: Exchange): Promise<Reply> {
  const { ports, request } = exchange;
  return proxyRequest(requireEngine(ports), exchange, {
    path: eventsPath(ports, request.url ?? ""),
    rewrite: (answer) => eventsWithNames(ports, answer),
  });
}

/**
 * The path of a request for events, for the Docker Engine. Its filters match the start of a name or
 * id.
 */
export function eventsPath(ports: EnginePorts, path: string): string {
  return withEngineNames(ports, path, (wanted, name) => name.startsWith(wanted));
}

/** The events of the Docker Engine, in whole lines. */
export async function* eventsWithNames(
  ports: EnginePorts,
  answer: IncomingMessage,
): AsyncGenerator<string> {
  for await (const lines of wholeParts(answer, "\n")) {
    yield lines.includes(ENGINE_NAME_START)
      ? lines.replace(/[^\n]+/g, (line) => eventWithName(ports, line))
      : lines;
  }
}

function eventWithName(ports: EnginePorts, line: string): string {
  if (!line.includes('"Type":"network"')) return line;
  const [attribute = "", engineName = ""] = /"name":"([\w-]+)"/.exec(line) ?? [];
  const name = swarmNameOf(ports, engineName);
  if (name === undefined) return line;
  return line
    .replace(/"ID":"\w+"/, `"ID":"${engineName.slice(ENGINE_NETWORK_PREFIX.length)}"`)
    .replace('"type":"bridge"', '"type":"overlay"')
    .replace(attribute, () => `"name":${JSON.stringify(name)}`);
}

/**
 * Translates network names and ids in a container response. Relies on them containing no commas,
 * and on each name preceding its id.
 */
async function* containersWithNames(
  ports: EnginePorts,
  answer: IncomingMessage,
): AsyncGenerator<string> {
  let ids: ReadonlyMap<string, string | undefined> | undefined;
  for await (const part of wholeParts(answer, ",")) {
    if (part.includes(ENGINE_NAME_START)) ids ??= await listSwarmNetworkIds(ports);
    const known = ids;
    yield part.replace(/(?<!\\)"([\w-]{32,64})"/g, (quoted, text: string) => {
      const shown = swarmNameOf(ports, text) ?? known?.get(text);
      return shown === undefined ? quoted : JSON.stringify(shown);
    });
  }
}

function swarmNameOf(ports: EnginePorts, engineName: string): string | undefined {
  if (!engineName.startsWith(ENGINE_NETWORK_PREFIX)) return undefined;
  return networkNames(ports).get(engineName.slice(ENGINE_NETWORK_PREFIX.length));
}

function networkNames(ports: EnginePorts): ReadonlyMap<string, string> {
  const attachments = ports.attachments?.();
  return (
    attachments?.networkNames?.() ??
    new Map(attachments?.networks().map(({ id, spec }) => [id, spec.name]))
  );
}

/** Adds the Engine's names to the filter `network`. */
function withEngineNames(
  ports: EnginePorts,
  path: string,
  matches: (wanted: string, nameOrId: string) => boolean,
): string {
  const url = new URL(path, "http://engine");
  const filters = parseFilters(url.searchParams.get("filters"));
  const given = filters["network"];
  if (typeof given !== "object" || given === null) return path;
  const wanted: readonly unknown[] = Array.isArray(given) ? given : Object.keys(given);
  const added = [...networkNames(ports)]
    .filter((idAndName) =>
      idAndName.some((text) => wanted.some((each) => matches(String(each), text))),
    )
    .map(([id]) => ENGINE_NETWORK_PREFIX + id);
  const network = Array.isArray(given)
    ? [...wanted, ...added]
    : { ...given, ...Object.fromEntries(added.map((name) => [name, true])) };
  url.searchParams.set("filters", JSON.stringify({ ...filters, network }));
  return url.pathname + url.search;
}

/** Parses filters without validating them, which the Engine does. */
function parseFilters(text: string | null): Readonly<Record<string, unknown>> {
  try {
    return { ...(JSON.parse(text ?? "{}") as object) };
  } catch {
    return {};
  }
}

/**
 * The text of a response as it arrives, in pieces that end with `separator`. The last one has the
 * rest.
 */
async function* wholeParts(answer: IncomingMessage, separator: string): AsyncGenerator<string> {
  let rest = "";
  for await (const chunk of answer.setEncoding("utf8")) {
    const received = rest + (chunk as string);
    const end = received.lastIndexOf(separator) + 1;
    rest = received.slice(end);
    if (rest.length > ENGINE_ANSWER_BYTES_MAX) throw new Error("a part of the answer is too large");
    if (end > 0) yield received.slice(0, end);
  }
  if (rest !== "") yield rest;
}
