import type { LogFinding, LogSearch, Node, NodeLogs } from "@waggle/swarm-state";
import { EngineApiError, unimplemented } from "../errors.ts";
import type { LogsPort } from "../ports.ts";
import type { FoundLine, SearchResultWriter } from "./search-result-writer.ts";
import type { OtherLog } from "./stream-logs.ts";

/** Opens a node's logs. Rejects with the reason if the node cannot be queried. */
export async function openNodeLogs(port: LogsPort, node: Node): Promise<NodeLogs> {
  if (port.ofNode === undefined) throw unimplemented("this manager cannot search logs");
  if (node.status.state === "down") throw new EngineApiError(503, "it is down");
  return port.ofNode(node);
}

/**
 * Starts the search on each node. Resolves when all have sent their first finding or have failed,
 * so that a slow node changes neither the order of the first lines nor which are the last ones.
 */
export function searchNodes(
  nodes: readonly Node[],
  search: LogSearch,
  { port, output, signal }: { port: LogsPort; output: SearchResultWriter; signal: AbortSignal },
): Promise<OtherLog<Node>[]> {
  async function* searchNode(node: Node): AsyncGenerator<LogFinding> {
    try {
      yield* (await openNodeLogs(port, node)).search(search, signal);
    } catch (error) {
      output.fail(node, error);
    }
  }
  const started = nodes.map(async (node) => {
    const findings = searchNode(node);
    const first = await findings.next();
    async function* open(onBacklog: (lines: number) => void): AsyncGenerator<FoundLine[]> {
      for (let next = first; next.done !== true; next = await findings.next()) {
        const found = next.value;
        if ("backlog" in found) onBacklog(found.backlog);
        else if ("problem" in found) output.fail(node, found.problem);
        else yield found.lines.map((line) => ({ ...line, origin: found.origin }));
      }
    }
    return { source: node, open };
  });
  return Promise.all(started);
}
