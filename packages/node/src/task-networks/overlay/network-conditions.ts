import type { HostNetwork, HostNetworkObstacle } from "@waggle/host-network";
import type { NodeCondition } from "@waggle/swarm-state";

/**
 * The node conditions caused by overlay network problems. A pending member or service is not one:
 * all nodes see it, and its network works.
 */
export function networkConditions(
  { obstacles, problems }: Pick<HostNetwork, "obstacles" | "problems">,
  nameOf: (networkId: string) => string | undefined,
): NodeCondition[] {
  const networks = obstacles.flatMap((obstacle) => conditionOf(obstacle, nameOf) ?? []);
  const ports = problems.map(({ publishedPort, protocol, addresses }): NodeCondition => {
    const subject = `${publishedPort}/${protocol}`;
    const where = addresses === undefined ? "" : ` at ${addresses.join(" and ")}`;
    const message = `another program uses port ${subject}${where}, so the published port does not answer there. Stop that program, or publish another port`;
    return { kind: "port", subject, message };
  });
  return [...networks, ...ports];
}

function conditionOf(
  { kind, id = "", message: text, reason }: HostNetworkObstacle,
  nameOf: (networkId: string) => string | undefined,
): NodeCondition | undefined {
  if (kind === "host") {
    const message = `overlay networks cannot be changed: ${text}. Repair that on the machine; the node keeps trying`;
    return { kind: "network", message };
  }
  if (kind === "program") return { kind: "host", subject: id, message: text };
  if (kind !== "network") return undefined;
  // A removed network stays on a node until its last task there has ended.
  const advice =
    reason === "conflict"
      ? "It continues when the tasks of that other network have ended on this node"
      : "Repair that on the machine; the node keeps trying";
  const cause = text.replace(`network ${id}: `, "").replace(/\.$/, "");
  const message = `network ${nameOf(id) ?? id} cannot be set up: ${cause}. ${advice}`;
  return { kind: "network", subject: id, message };
}
