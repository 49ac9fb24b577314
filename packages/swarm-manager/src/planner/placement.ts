import type { Node, TaskSpec } from "@waggle/swarm-state";
import { platformFor } from "@waggle/swarm-state/internal";
import { commonArchitecture, createConstraintMatcher } from "./constraints.ts";

/** Cache of parsed constraints. Specs are frozen, so the result cannot change. */
const matchers = new WeakMap<readonly string[], (node: Node) => boolean>();

/** Whether the node meets all constraints on labels, role, platform and address. */
export function meetsConstraints(node: Node, spec: TaskSpec): boolean {
  const { constraints } = spec.placement;
  if (constraints.length === 0) return true;
  const matches = matchers.getOrInsertComputed(constraints, createConstraintMatcher);
  return matches(nodeFor(node, spec));
}

/** The node with the platform that it has for this task. */
export function nodeFor(node: Node, { container }: TaskSpec): Node {
  const { description } = node;
  if (description === undefined) return node;
  const platform = platformFor(description, container.image);
  return platform === description.platform
    ? node
    : { ...node, description: { ...description, platform } };
}

/** Whether the node has one of the platforms. An empty OS or architecture matches every node. */
export function hasPlatform({ description }: Node, { placement, container }: TaskSpec): boolean {
  const { platforms } = placement;
  if (platforms.length === 0) return true;
  if (description === undefined) return false;
  const { os: nodeOs, architecture: nodeArchitecture } = platformFor(description, container.image);
  return platforms.some(
    ({ os, architecture }) =>
      (os === "" || os === nodeOs) &&
      (architecture === "" ||
        commonArchitecture(architecture) === commonArchitecture(nodeArchitecture)),
  );
}
