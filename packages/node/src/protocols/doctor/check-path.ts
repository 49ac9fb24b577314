import { VXLAN_PORT_DEFAULT } from "@waggle/host-network";
import type { Node } from "@waggle/swarm-state";
import { clusterOf } from "@waggle/swarm-state/internal";
import { messageOf, NodeError } from "../../base/errors.ts";
import type { Finding } from "../../base/finding.ts";
import { checkDirection } from "./check-direction.ts";
import { checkNode } from "./check-node.ts";
import { type CheckedNode, type Checker, reachNode } from "./checked-node.ts";

/**
 * Checks two nodes and the path between them in both directions. If both ids are the same, checks
 * only that node.
 * @throws NodeError `unavailable` if this manager does not know a node.
 */
export async function checkPath(
  checker: Checker,
  ids: readonly [string, string],
): Promise<Finding[]> {
  const { view } = checker;
  const [one, other] = [nodeOf(checker, ids[0]), nodeOf(checker, ids[1])];
  const reached = await Promise.all([
    reachNode(checker, one, other),
    ...(one.id === other.id ? [] : [reachNode(checker, other, one)]),
  ]);
  const nodes = reached.filter((each) => "facts" in each);
  const peerOf = (node: CheckedNode): CheckedNode | undefined =>
    nodes.find((each) => each !== node);
  const networks = [...view.list("network")];
  const vxlanPort = clusterOf(view)?.dataPathPort ?? VXLAN_PORT_DEFAULT;
  const encryptsAll = clusterOf(view)?.spec.encryptNetworks === true && view.count("node") > 1;
  const findings = await Promise.all([
    ...nodes.map((node) =>
      checkNode(node, { networks, encryptsAll }, peerOf(node)?.address.host).catch(
        notChecked(node.name),
      ),
    ),
    ...nodes.map(async (from) => {
      const to = peerOf(from);
      if (to === undefined) return [];
      return checkDirection({ from, to, vxlanPort, encryptsAll }).catch(
        notChecked(`${from.name} -> ${to.name}`),
      );
    }),
  ]);
  for (const node of nodes) node.close();
  return [...reached.filter((each) => "level" in each), ...findings.flat()];
}

function nodeOf({ view }: Checker, id: string): Node {
  const node = view.get("node", id);
  if (node !== undefined) return node;
  throw new NodeError("unavailable", `this manager does not know node ${id} yet; try again`);
}

function notChecked(subject: string): (error: unknown) => Finding[] {
  return (error) => [
    { level: "fault", check: "probes", subject, message: `a probe failed: ${messageOf(error)}` },
  ];
}
