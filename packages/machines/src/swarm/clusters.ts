import type { Client, NodeJson } from "@waggle/client";

/**
 * Describes each application cluster (see `x-cluster`) that has a member on this node and is
 * already missing another member.
 */
export async function findDegradedClusters(
  client: Pick<Client, "nodes">,
  node: NodeJson,
): Promise<string[]> {
  const { Findings: findings } = await client.nodes.explain(node.ID);
  return findings
    .filter(({ Cause }) => Cause === "cluster-member-missing")
    .map(({ Text, Advice }) => [Text, ...Advice].join(" "));
}
