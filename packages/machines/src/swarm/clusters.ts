import type { Client, NodeJson } from "@waggle/client";

/** Describes each cluster of a stack that has a member on the node, and lacks another one. */
export async function findDegradedClusters(
  client: Pick<Client, "nodes">,
  node: NodeJson,
): Promise<string[]> {
  const { Findings: findings } = await client.nodes.explain(node.ID);
  return findings
    .filter(({ Cause }) => Cause === "cluster-member-missing")
    .map(({ Text, Advice }) => [Text, ...Advice].join(" "));
}
