// Finds the host paths that nodes may create. Compose creates the missing source of a bind mount.
// In a swarm, an empty folder must not hide the files of another node.
import { type RevisionSpec, type ServiceSpec, type View, volumeNamed } from "@waggle/swarm-state";
import { followsCompose } from "@waggle/swarm-state/internal";
import { meetsConstraints } from "../../../planner/placement.ts";
import { whyUnknown } from "../../../planner/volumes/copies.ts";
import { creatablePathOf } from "../../../rules/new-paths.ts";
import { isScheduled } from "../../../rules/schedules/labels.ts";
import { type MeasureContext, isEmpty, measureData } from "../../volumes/measure.ts";
import { STACK_OBJECTS_MAX } from "../limits.ts";
import { dataLocationsOf } from "./data-locations.ts";

/** The paths of the host that a revision needs, and at which no node has files. */
export async function findNewPaths(
  context: MeasureContext,
  view: View,
  content: RevisionSpec,
): Promise<string[]> {
  const uses = content.services.flatMap(({ spec }) =>
    pathsOf(spec).map((path) => ({ spec, path })),
  );
  const known = new Set([
    ...uses.filter(({ spec, path }) => runsWith(view, spec, path)).map(({ path }) => path),
    ...pinnedPaths(view, content),
  ]);
  // A node that cannot be queried yields `unknown`.
  const nodes = [...view.list("node")].filter(
    (node) => node.description?.engine.volumes !== undefined || whyUnknown(node) !== undefined,
  );
  const queries = uses
    .filter(({ path }) => !known.has(path))
    .flatMap(({ spec, path }) =>
      nodes.map((node) => ({ node, place: path, suits: meetsConstraints(node, spec.task) })),
    );
  const [missing, taken] = [new Set<string>(), new Set<string>()];
  for (const { place, answer, suits } of await measureData(context, queries)) {
    if (suits && answer === "missing") missing.add(place);
    // With a constraint, the user can leave out a node that does not respond.
    if (!isEmpty(answer) && (suits || answer !== "unknown")) taken.add(place);
  }
  return [...missing].filter((path) => !taken.has(path)).slice(0, STACK_OBJECTS_MAX);
}

/**
 * The host paths that a service may create. A scheduled job starts after its deployment. It then
 * creates only the paths that get a pin.
 */
function pathsOf(spec: ServiceSpec): string[] {
  const { image, mounts = [] } = spec.task.container;
  if (!followsCompose(spec) || image === "process") return [];
  return mounts
    .filter(({ readOnly }) => !readOnly || !isScheduled(spec))
    .flatMap((mount) => creatablePathOf(mount) ?? []);
}

function runsWith(view: View, { name }: ServiceSpec, path: string): boolean {
  const [task] = view.listBy("task", "running", view.byName("service", name)?.id ?? "");
  return task?.spec.container.mounts?.some((mount) => creatablePathOf(mount) === path) === true;
}

/**
 * The paths with which a task has run. If one of them is missing now, its data are lost or not
 * mounted.
 */
function pinnedPaths(view: View, content: RevisionSpec): string[] {
  return dataLocationsOf(view, content).flatMap(({ name, path }) =>
    path !== undefined && volumeNamed(view, name)?.isCreated === true ? path.path : [],
  );
}
