import { hostnameOf, type ServiceSpec, type View } from "@waggle/swarm-state";
import { invalid, precondition } from "../../errors.ts";

const LABEL = "waggle.proxy-protocol";

/**
 * The version of the PROXY protocol that the service's label asks for.
 * @throws ControlError `invalid-argument`; `failed-precondition` if a node would send connections without the header.
 */
export function proxyProtocolOf(view: View, { labels, endpoint }: ServiceSpec): 1 | 2 | undefined {
  const value = labels[LABEL];
  if (value === undefined) return undefined;
  if (value !== "1" && value !== "2") throw invalid(`the label ${LABEL} must be 1 or 2`);
  const ports = endpoint?.ports ?? [];
  if (!ports.some(({ protocol, publishMode }) => protocol === "tcp" && publishMode === "ingress"))
    throw invalid(
      `the label ${LABEL} needs a TCP port that is published in mode ingress: publish one, or remove the label`,
    );
  for (const node of view.listBy("node", "mode", "overlay"))
    if (node.description?.engine.relay === undefined)
      throw precondition(
        `node ${hostnameOf(node)} cannot send the PROXY protocol: update or remove the node, or remove the label ${LABEL}`,
      );
  return value === "1" ? 1 : 2;
}
