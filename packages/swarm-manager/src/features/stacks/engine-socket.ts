import type { RevisionSpec, View } from "@waggle/swarm-state";
import { followsCompose } from "@waggle/swarm-state/internal";
import { meetsConstraints } from "../../planner/placement.ts";

/**
 * Explains new mounts of the Docker socket. Under Compose, a proxy finds all containers of its
 * project through the Engine's socket. In a swarm, it finds those of its node.
 * @param view - The state before the deployment.
 */
export function socketWarnings(view: View, { services }: RevisionSpec): string[] {
  const specs = services.map(({ spec }) => spec);
  const warnings = specs
    .filter((spec) => followsCompose(spec) && !spec.mode.type.startsWith("global"))
    .flatMap(({ name, task }) => {
      const socket = task.container.mounts?.find(({ source }) => source.endsWith("/docker.sock"));
      const earlier = view.byName("service", name)?.spec.task.container.mounts ?? [];
      if (socket === undefined || earlier.some(({ source }) => source === socket.source)) return [];
      return (
        `${name} mounts ${socket.source}, where it sees only the containers of its own node.` +
        " If it looks for other services there, give them all a placement constraint for one node. For HTTP, `x-routes` reaches all nodes."
      );
    });
  if (warnings.length === 0) return [];
  const nodes = [...view.list("node")].filter((node) =>
    specs.some(({ task }) => meetsConstraints(node, task)),
  );
  return nodes.length > 1 ? warnings : [];
}
