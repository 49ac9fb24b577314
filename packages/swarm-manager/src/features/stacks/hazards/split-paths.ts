// Under Compose, all tasks that mount a host path see the same files. On several nodes they do not,
// unless the path is on shared storage.
import type { ServiceSpec, View } from "@waggle/swarm-state";
import { pathOfPin, pathsOverlap } from "@waggle/swarm-state/internal";
import { meetsConstraints } from "../../../planner/placement.ts";
import { followsPins, VolumePins } from "../../../planner/volumes/pins.ts";
import { boundNodeOf, replicaOf } from "../../../planner/volumes/shared-paths.ts";
import { nodeNames } from "../../../rules/format.ts";
import { deployedServices } from "../../../rules/stack-members.ts";
import { PLANNED_REPLICAS_MAX } from "../../volumes/limits.ts";
import { measureData, type MeasureResult } from "../../volumes/measure.ts";
import type { Hazard } from "../api.ts";
import {
  mountedPathsOf,
  needsSeveralNodes,
  replicaCountOf,
  sharesVolume,
} from "../data/readers.ts";
import type { TriedDeployment } from "./tried.ts";

/** A service that writes to a path, and one that expects its files. Both may be the same. */
interface Sharing {
  readonly writer: ServiceSpec;
  readonly other: ServiceSpec;
  readonly path: string;
  readonly isReader: boolean;
}

/** Finds the tasks that the deployment newly puts on nodes with different files at their path. */
export async function splitPathHazards({
  context,
  located,
  request,
  proposal: { content },
  views: { before },
}: TriedDeployment): Promise<Hazard[]> {
  if (before.count("node") < 2) return [];
  const sharings = await sharingsOf(
    context,
    content.services.map(({ spec }) => spec),
  );
  if (sharings.length === 0) return [];
  const deployed = deployedServices(before, request.name).map(({ spec }) => spec);
  const earlier = await splitsOf(
    context,
    new VolumePins(before),
    await sharingsOf(context, deployed),
  );
  const pins = new VolumePins(before);
  for (const pin of located.pins) pins.plan(pin);
  const splits = [...(await splitsOf(context, pins, sharings))].flatMap(([key, split]) =>
    earlier.has(key) ? [] : split,
  );
  const answers = await measureData(
    context,
    splits.flatMap((split) =>
      split.nodeIds
        .flatMap((id) => before.get("node", id) ?? [])
        .map((node) => ({ node, place: split.path, split })),
    ),
  );
  return [...Map.groupBy(answers, ({ split }) => split)]
    .filter(([, own]) => !mayBeSharedStorage(own.map(({ answer }) => answer)))
    .map(([split]) => ({ code: "split-path", message: describe(before, split, split.nodeIds) }));
}

/**
 * Lists who shares which path. A service is exempt if it has opted out of pins, and so is a writer
 * that asks for files of its own on each node.
 */
async function sharingsOf(
  { pause }: TriedDeployment["context"],
  specs: readonly ServiceSpec[],
): Promise<Sharing[]> {
  const uses = specs
    .filter((spec) => followsPins({ spec }))
    .flatMap((spec) => [
      ...mountedPathsOf(spec, "read").map((path) => ({ spec, path, isReader: true })),
      ...(needsSeveralNodes(spec) ? [] : mountedPathsOf(spec, "written")).map((path) => ({
        spec,
        path,
        isReader: false,
      })),
    ])
    .filter(({ path }) => !path.includes("{{"));
  const sharings: Sharing[] = [];
  for (const { spec: writer, path: written } of uses.filter(({ isReader }) => !isReader)) {
    await pause();
    for (const { spec: other, path, isReader } of uses) {
      const isPair =
        other === writer
          ? !isReader && path === written && spreads(writer)
          : isReader || other.name > writer.name;
      if (!isPair || !pathsOverlap(path, written)) continue;
      sharings.push({
        writer,
        other,
        isReader,
        path: path.length > written.length ? path : written,
      });
    }
  }
  return sharings;
}

/** Whether the replicas of a writer may get several nodes. */
function spreads(spec: ServiceSpec): boolean {
  return replicaCountOf(spec) > 1 && !sharesVolume(spec);
}

/** The sharings whose tasks cannot be kept on one node, with the nodes that they may get. */
async function splitsOf(
  { pause }: TriedDeployment["context"],
  pins: VolumePins,
  sharings: readonly Sharing[],
) {
  const known = new Map<ServiceSpec, ReadonlySet<string>>();
  const nodesOf = (spec: ServiceSpec) =>
    known.getOrInsertComputed(spec, () => possibleNodesOf(pins, spec));
  const splits = new Map<string, Sharing & { readonly nodeIds: readonly string[] }>();
  for (const sharing of sharings) {
    await pause();
    const { writer, other, path } = sharing;
    const [here, there] = [nodesOf(writer), nodesOf(other)];
    const isSpread = other === writer || needsSeveralNodes(other);
    const isSplit = here.isDisjointFrom(there) || (isSpread && there.size > 1);
    if (isSplit && here.size > 0 && there.size > 0) {
      splits.set(`${writer.name} ${other.name} ${path}`, {
        ...sharing,
        nodeIds: [...here.union(there)],
      });
    }
  }
  return splits;
}

/** The nodes to which data bind the replicas, or else all that could run them with host paths. */
function possibleNodesOf(pins: VolumePins, spec: ServiceSpec): ReadonlySet<string> {
  const length = Math.min(replicaCountOf(spec), PLANNED_REPLICAS_MAX);
  const bound = Array.from({ length }, (_, at) =>
    spec.mode.type.startsWith("global")
      ? undefined
      : boundNodeOf(pins, replicaOf(pins, spec, at + 1)),
  );
  const free = bound.includes(undefined) ? [...pins.view.list("node")] : [];
  const eligible = free
    .filter((node) => node.spec.availability === "active" && node.status.state === "ready")
    .filter((node) => node.description?.engine.volumes !== undefined)
    .filter((node) => meetsConstraints(node, spec.task));
  return new Set([...bound.filter((id) => id !== undefined), ...eligible.map(({ id }) => id)]);
}

/**
 * Whether all nodes describe the path alike. The time of a folder with files is not compared,
 * because its writer may change it between two answers.
 */
function mayBeSharedStorage(answers: readonly MeasureResult[]): boolean {
  const facts = answers.map((answer) =>
    typeof answer === "string"
      ? undefined
      : [answer.isEmpty, answer.bytes, answer.isEmpty === true && answer.changedAtMs].join(),
  );
  return facts.every((each) => each !== undefined && each === facts[0]);
}

function describe(
  view: View,
  { writer, other, path, isReader }: Sharing,
  nodeIds: readonly string[],
): string {
  const where = `on different nodes (${nodeNames(view, nodeIds)})`;
  const harm =
    other === writer
      ? `The replicas of ${writer.name} would write to ${path} ${where}, and not see each other's files.`
      : `${other.name} would not see the files that ${writer.name} writes to ${path}, because they would run ${where}.`;
  const pins = view.listBy("volume", "replica", `${other.name}.1`);
  const pin = [...pins].find(
    ({ name }) => isReader && pathsOverlap(pathOfPin(name) ?? "none", path),
  );
  const release =
    pin === undefined
      ? ""
      : `, after you have scaled ${other.name} to 0 and run \`swarm-node volume release ${pin.name}\``;
  return (
    `${harm} Give ${other === writer ? "it" : "both"} a placement constraint for one node${release}.` +
    ` If the path is shared storage, or each node is to have its own files, add \`waggle.pin-volumes: "false"\` to the \`deploy.labels\` of ${other.name}.`
  );
}
