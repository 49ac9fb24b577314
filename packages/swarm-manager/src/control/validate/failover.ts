import { type Node, type ServiceSpec, type View, volumeNamed } from "@waggle/swarm-state";
import { whyNoFence } from "@waggle/swarm-state/internal";
import { invalid, precondition } from "../../errors.ts";
import { clusterOfService } from "../../planner/clusters/lookup.ts";
import { meetsConstraints } from "../../planner/placement.ts";
import { isAvailable } from "../../planner/task-predicates.ts";
import { volumesOf } from "../../planner/volumes/consumers.ts";
import { asksForFailover, IN_CLUSTER, LACKS_LEASES, offersLeases } from "../../rules/failover.ts";
import { namedNode } from "../../rules/format.ts";

interface ServiceWrite {
  readonly id: string;
  readonly spec: ServiceSpec;
  /** The stack whose deployment writes the service. It has checked its own clusters. */
  readonly stack?: string | undefined;
}

/**
 * Refuses automatic failover where its fence cannot hold.
 * @throws ControlError `invalid-argument`, `failed-precondition`
 */
export function validateFailover(view: View, { id, spec, stack }: ServiceWrite): void {
  if (!asksForFailover(spec)) return;
  const { container, networks = [] } = spec.task;
  const isInIngress = spec.endpoint?.ports.some(({ publishMode }) => publishMode === "ingress");
  const reason = whyNoFence(container, networks.length > 0 || isInIngress === true);
  if (reason !== undefined) {
    throw invalid(
      `automatic failover must be able to cut the old task off the network, but ${spec.name} ${reason}. Nothing changed. Change that, or remove \`failover: auto\`.`,
    );
  }
  // What changes later shows in `explain`, and must not block other updates.
  const before = view.get("service", id)?.spec;
  if (before !== undefined && asksForFailover(before)) return;
  if (stack === undefined && clusterOfService(view, spec)) {
    throw invalid(`${spec.name} ${IN_CLUSTER}`);
  }
  const unable = possibleHomesOf(view, { id, spec }).find((node) => !offersLeases(node));
  if (unable !== undefined) {
    throw precondition(
      `automatic failover needs a fence, but node ${namedNode(view, unable.id).name} ${LACKS_LEASES}. Nothing changed. Update it, or keep ${spec.name} off that node.`,
    );
  }
}

/** The nodes that have the service's volumes, or else those that could get them. */
function possibleHomesOf(view: View, service: ServiceWrite): Node[] {
  const homes = volumesOf(view, service).flatMap(
    (name) => view.get("node", volumeNamed(view, name)?.nodeId ?? "") ?? [],
  );
  if (homes.length > 0) return homes;
  return [...view.list("node")].filter(
    (node) =>
      isAvailable(node) &&
      node.description?.engine.executors.includes("docker") === true &&
      meetsConstraints(node, service.spec.task),
  );
}
