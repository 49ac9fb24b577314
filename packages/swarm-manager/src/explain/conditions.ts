import type { Node, NodeCondition, Service, View } from "@waggle/swarm-state";
import { conditionsOf } from "@waggle/swarm-state/internal";
import { NAMED_NODES_MAX } from "../rules/limits.ts";
import { pluralize, namedNode, nodeNames } from "../rules/format.ts";
import { type ExplainContext, problem } from "./context.ts";
import type { Finding } from "./explanation.ts";

const NO_TASKS = "The node gets no new tasks";

/** What a condition of a node means for its tasks. */
function effectOf({ kind, subject }: NodeCondition): string | undefined {
  const spared = "Those that run get traffic only if their service has no others.";
  if (kind === "engine") return `${NO_TASKS} with containers. ${spared}`;
  if (kind === "disk") return `${NO_TASKS}${subject === "engine" ? " with containers" : ""}.`;
  if (kind !== "network") return undefined;
  return `${NO_TASKS} in ${subject === undefined ? "overlay networks" : "this network"}. ${spared}`;
}

/** Names the component that a condition concerns, e.g. `the Docker Engine` or `network back`. */
export function componentName(view: View, { kind, subject = "" }: NodeCondition): string {
  switch (kind) {
    case "engine":
      return "the Docker Engine";
    case "network":
      return subject === ""
        ? "overlay networks"
        : `network ${view.get("network", subject)?.spec.name ?? subject}`;
    case "port":
      return `port ${subject}`;
    case "space":
      return subject.startsWith("read-only:") ? "a read-only disk" : "its disk space";
    case "store":
      return "its image and bundle store";
    case "users":
      return "its ports for users";
    case "manager":
      return "its role as a manager";
    default:
      return `its ${kind}`;
  }
}

export function conditionFindings(view: View, node: Node): readonly Finding[] {
  // A path concerns two nodes; see `blocked-paths.ts`.
  const own = conditionsOf(node).filter(({ kind }) => kind !== "path");
  return own.map((condition) => {
    const effect = effectOf(condition);
    const details = effect === undefined ? [condition.message] : [condition.message, effect];
    return problem("node-condition", `It has a problem with ${componentName(view, condition)}.`, {
      details,
    });
  });
}

/** The finding for a running task that a condition of its node impairs. */
export function impairedFinding(view: View, nodeId: string, condition: NodeCondition): Finding {
  const node = namedNode(view, nodeId);
  const text = `Node ${node.name} has a problem with ${componentName(view, condition)}, so it gets traffic only if no other task is ready.`;
  return problem("node-condition", text, { details: [condition.message], related: [node] });
}

/** The published ports of the service that some nodes cannot open. */
export async function explainClosedPorts(
  { view, pause }: ExplainContext,
  { endpoint }: Service,
): Promise<readonly Finding[]> {
  const closed = new Map<string, Map<string, string>>();
  for (const { publishedPort, protocol } of endpoint?.ports ?? []) {
    closed.set(`${publishedPort}/${protocol}`, new Map());
  }
  for (const node of closed.size === 0 ? [] : view.list("node")) {
    for (const { kind, subject = "", message } of conditionsOf(node)) {
      if (kind === "port") closed.get(subject)?.set(node.id, message);
    }
    await pause();
  }
  // The ports of a range are often closed on the same nodes.
  const groups = new Map<string, { port: string; messages: Map<string, string>; more: number }>();
  for (const [port, messages] of closed) {
    const key = [...messages.keys()].join();
    const group = groups.get(key);
    if (group !== undefined) group.more++;
    else groups.set(key, { port, messages, more: 0 });
  }
  return [...groups.values()]
    .filter(({ messages }) => messages.size > 0)
    .map(({ port, messages, more }) => {
      const verb = more === 0 ? "is" : `and ${pluralize(more, "other")} are`;
      const nodeIds = [...messages.keys()];
      const text = `Its port ${port} ${verb} not open on ${pluralize(nodeIds.length, "node")} (${nodeNames(view, nodeIds)}).`;
      return problem("port-not-open", text, {
        details: [...messages]
          .slice(0, NAMED_NODES_MAX)
          .map(([id, message]) => `${namedNode(view, id).name}: ${message}`),
        related: nodeIds.map((id) => namedNode(view, id)),
      });
    });
}
