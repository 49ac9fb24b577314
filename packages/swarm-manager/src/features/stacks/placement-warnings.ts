import type { RevisionSpec, View } from "@waggle/swarm-state";
import { explainMissingMembers, explainSharedNodes } from "../../explain/clusters.ts";
import { clustersIn, possibleSeriesOf } from "../../planner/clusters/lookup.ts";
import { clusterMembers, hasHealthCheck, steadyAfterMs } from "../../planner/clusters/members.ts";
import {
  CLUSTER_LABEL,
  namedOutsiders,
  type ServiceCluster,
} from "../../planner/clusters/recognise.ts";
import { CLUSTER_MEMBERS_MAX } from "../../planner/limits.ts";
import { durationText, nodeArgument, nodeNames } from "../../rules/format.ts";
import type { StackChange } from "./api.ts";

/** What endangers the clusters of a revision during its deployment, and after it. */
export function clusterWarnings(
  { before, after }: Readonly<Record<"before" | "after", View>>,
  content: RevisionSpec,
  changes: readonly StackChange[],
): string[] {
  const specs = content.services.map(({ spec }) => spec);
  const clusters = clustersIn(before, content);
  return clusters.flatMap(({ services }) => {
    const spec = specs.find(({ name }) => name === services[0]);
    if (spec === undefined) return [];
    const isReplaced = changes.some(
      ({ name, restarts }) => restarts > 0 && services.includes(name),
    );
    const present = clusterMembers(before, spec).filter(({ service }) =>
      services.includes(service),
    );
    const texts = [
      ...(isReplaced ? explainMissingMembers(present) : []),
      ...explainSharedNodes(after, clusterMembers(after, spec)),
    ].map(({ text, advice }) => [text, ...advice].join(" "));
    if (isReplaced && !hasHealthCheck(spec)) {
      texts.push(
        `${spec.name} has no \`healthcheck\`, so the next member of its cluster stops after ${durationText(steadyAfterMs(spec))}. If a member needs longer to rejoin, add one.`,
      );
    }
    return texts;
  });
}

/** The services that are treated otherwise than their `x-cluster` or their names suggest. */
export function clusterSettingWarnings(view: View, content: RevisionSpec): string[] {
  const specs = content.services.map(({ spec }) => spec);
  const clusters = clustersIn(view, content);
  const warnings = possibleClusterWarnings(view, content, clusters);
  const members = new Set(clusters.flatMap(({ services }) => services));
  const stray = specs.find(
    ({ name, labels }) => (labels[CLUSTER_LABEL] ?? "false") !== "false" && !members.has(name),
  );
  if (stray !== undefined) {
    warnings.push(
      `\`x-cluster\` has no effect on ${stray.name}. A cluster has 2 to ${CLUSTER_MEMBERS_MAX} replicas, and no jobs or global services.`,
    );
  }
  return warnings;
}

/** The services that may be members of a cluster, and are not treated as such. */
function possibleClusterWarnings(
  view: View,
  content: RevisionSpec,
  clusters: readonly ServiceCluster[],
): string[] {
  const members = new Set(clusters.flatMap(({ services }) => services));
  const advice =
    "Give all members the same `x-cluster: NAME`, and other services `x-cluster: false`.";
  const outsiders = clusters.flatMap((cluster) =>
    namedOutsiders(content.services, cluster)
      .filter((name) => !members.has(name))
      .map(
        (name) =>
          `${name} is not in the cluster of ${cluster.services.join(", ")}, although they name it and share its image. ${advice}`,
      ),
  );
  const series = content.services.flatMap(({ spec: { name } }) => {
    const names = members.has(name) ? [] : possibleSeriesOf(content, name);
    if (names[0] !== name || names.some((each) => view.byName("service", each))) return [];
    return `${names.join(", ")} count as a cluster if their image has a \`VOLUME\`, which shows when they start. To decide it yourself, give each the same \`x-cluster: NAME\`, or \`x-cluster: false\`.`;
  });
  return [...outsiders, ...series];
}

/**
 * Warns about nodes that take no new tasks. A drain is easy to forget, and new volumes stay on the
 * other nodes for good.
 */
export function idleNodeWarnings(view: View): string[] {
  const nodes = [...view.list("node")];
  return Object.entries({ drain: "drained", pause: "paused" }).flatMap(([availability, word]) => {
    const ids = nodes.filter(({ spec }) => spec.availability === availability).map(({ id }) => id);
    if (ids[0] === undefined) return [];
    return `No new task runs on the ${word} ${ids.length === 1 ? "node" : "nodes"} ${nodeNames(view, ids)}. To change that: \`swarm-node node update --availability active ${nodeArgument(view, ids[0])}\`.`;
  });
}
