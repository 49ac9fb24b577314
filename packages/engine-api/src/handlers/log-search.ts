import type { PrunedLogsJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import type { ControlApi } from "@waggle/swarm-manager";
import type { LogSearch, Node, Task } from "@waggle/swarm-state";
import {
  hostnameOf,
  LOG_SEARCH_TEXT_BYTES_MAX,
  logOriginOf,
  selectsLog,
} from "@waggle/swarm-state/internal";
import { requireOwnService, requireOwnStack } from "../access/access.ts";
import { requireControl } from "../control/control.ts";
import { EngineApiError, messageOf } from "../errors.ts";
import type { ExchangeFor, ReplyFor } from "../http/endpoint-handler.ts";
import { json } from "../http/exchange.ts";
import { booleanParameter, timeParameter } from "../http/query.ts";
import { abortSignalOnClose } from "../http/stream-writer.ts";
import { LOG_ALL_NODES_MAX } from "../limits.ts";
import { SearchResultWriter } from "../logs/search-result-writer.ts";
import { openNodeLogs, searchNodes } from "../logs/node-search.ts";
import { writeLogs } from "../logs/stream-logs.ts";
import { findId } from "../lookups/objects.ts";
import type { Router } from "../server/router.ts";
import { listStackTasks, tailParameter } from "./logs.ts";

/**
 * Log search, including removed tasks. Docker's endpoints omit those, because their clients look up
 * each line's task.
 */
export function addLogSearchHandlers(router: Router): void {
  router.serve(endpoints.searchLogs, "deploy", searchLogs);
  router.serve(endpoints.pruneLogs, "admin", pruneLogs);
}

/**
 * Streams the matching log lines. Current tasks are read individually, which supports `follow`, and
 * each node adds its remaining logs. A text search without `follow` runs entirely on the nodes,
 * with one connection to each.
 */
async function searchLogs({
  ports,
  caller,
  query,
  response,
}: ExchangeFor<"searchLogs">): Promise<ReplyFor<"searchLogs">> {
  const wanted = searchParameters(query);
  const { stack, text, tail, sinceMs } = wanted;
  const follow = booleanParameter(query, "follow");
  if (stack !== undefined) requireOwnStack(caller, "read the logs of", stack);
  const control = requireControl(ports);
  const createdAfterMs = ports.now();
  const initialTasks = (await selectTasks(control, wanted)) ?? [];
  for (const task of initialTasks) requireOwnService(caller, "read the logs of", task.service);

  const readsTasks = follow || text === undefined;
  const except = readsTasks
    ? { taskIds: initialTasks.map(({ id }) => id), createdAfterMs }
    : undefined;
  const search = { ...wanted, except };
  const output = new SearchResultWriter(search, booleanParameter(query, "resumed"));
  const nodes = await listNodes(control);
  output.learnNames(nodes);
  const listCurrentTasks = async (): Promise<readonly Task[] | undefined> => {
    const tasks = await selectTasks(control, wanted);
    const ids = (tasks ?? [])
      .map(({ nodeId }) => nodeId)
      .filter((id) => id !== "" && !output.knowsNode(id));
    if (ids.length > 0) output.learnNames(await listNodes(control, ids));
    return tasks;
  };

  response.writeHead(200, { "Content-Type": "application/x-ndjson" }).flushHeaders();
  const reader = { port: ports.logs, output, signal: abortSignalOnClose(response) };
  const others = await searchNodes(nodesToQuery(nodes, initialTasks, wanted), search, reader);
  const options = { stdout: true, stderr: true, follow, tail, sinceMs, text };
  const isOneTask = initialTasks.some(({ id }) => id === query.get("names"));
  const source = {
    tasks: readsTasks ? initialTasks : [],
    listCurrentTasks: isOneTask ? undefined : listCurrentTasks,
  };
  await writeLogs(response, ports.logs, options, { ...source, others, output });
  response.end();
  return { type: "handled" };
}

function searchParameters(query: URLSearchParams): LogSearch {
  const [stack, names, text] = ["stack", "names", "grep"].map((key) =>
    query.getAll(key).find((value) => value !== ""),
  );
  if (stack === undefined && names === undefined) {
    throw new EngineApiError(400, "a search of logs needs a stack, or names of services");
  }
  if (
    text !== undefined &&
    (Buffer.byteLength(text) > LOG_SEARCH_TEXT_BYTES_MAX || text.includes("\n"))
  ) {
    throw new EngineApiError(
      400,
      `the text to find must be one line of at most ${LOG_SEARCH_TEXT_BYTES_MAX} bytes`,
    );
  }
  const [sinceMs, lastMs] = ["since", "until"].map((key) => timeParameter(query, key));
  const untilMs = lastMs === undefined ? undefined : Math.round(lastMs) + 1;
  return { stack, names: names?.split(","), text, sinceMs, untilMs, tail: tailParameter(query) };
}

/** Returns the matching tasks, or `undefined` if neither a task nor a service matches. */
async function selectTasks(
  control: ControlApi,
  search: LogSearch,
): Promise<readonly Task[] | undefined> {
  const { stack = "", names } = search;
  if (names === undefined) return listStackTasks(control, stack);
  const tasks = new Map<string, Task>();
  let hasService = false;
  for (const text of names.filter((name) => name !== "")) {
    const serviceIds = await control.findIds({ kind: "service", text });
    hasService ||= serviceIds.length > 0;
    for (const task of await control.listTasks(
      serviceIds.length > 0 ? { serviceIds } : { idPrefixes: [text] },
    )) {
      if (selectsLog(search, logOriginOf(task))) tasks.set(task.id, task);
    }
  }
  return hasService || tasks.size > 0 ? [...tasks.values()] : undefined;
}

/**
 * Selects the nodes to query. Any node may have retained logs, but in a large swarm only a search
 * by time or text is worth querying all.
 */
function nodesToQuery(
  nodes: readonly Node[],
  tasks: readonly Task[],
  { tail, text, sinceMs }: LogSearch,
): readonly Node[] {
  if (tail === 0) return [];
  const isSearch = text !== undefined || sinceMs !== undefined || tasks.length === 0;
  if (isSearch || nodes.length <= LOG_ALL_NODES_MAX) return nodes;
  const used = new Set(tasks.map(({ nodeId }) => nodeId));
  return nodes.filter(({ id }) => used.has(id));
}

async function listNodes(control: ControlApi, ids?: readonly string[]): Promise<Node[]> {
  return (await control.listNodes(ids ? { idPrefixes: ids } : {})).map(({ node }) => node);
}

async function pruneLogs({
  ports,
  query,
}: ExchangeFor<"pruneLogs">): Promise<ReplyFor<"pruneLogs">> {
  const control = requireControl(ports);
  const name = query.get("node");
  if (name === "") throw new EngineApiError(400, "the name of the node is empty. Nothing changed");
  const nodes = await listNodes(
    control,
    name === null ? undefined : [await findId(control, "node", name)],
  );
  const pruned = nodes.map(async (each): Promise<PrunedLogsJson> => {
    const node = hostnameOf(each);
    try {
      return { node, bytes: await (await openNodeLogs(ports.logs, each)).prune() };
    } catch (error) {
      return { node, bytes: 0, error: messageOf(error) };
    }
  });
  return json((await Promise.all(pruned)).sort((a, b) => a.node.localeCompare(b.node)));
}
