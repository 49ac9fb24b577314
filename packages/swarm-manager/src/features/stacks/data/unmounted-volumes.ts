// Warns about volumes that are no longer mounted. A renamed volume starts empty and its data seems
// lost, so the plan names the old volume.
import { type Mount, type Service, type View, volumeNamed } from "@waggle/swarm-state";
import { copiesOf } from "../../../planner/volumes/copies.ts";
import { deployedServices } from "../../../rules/stack-members.ts";
import { nodeNames } from "../../../rules/format.ts";
import type { DeployRequest, StackData } from "../api.ts";
import { runningContent } from "../proposal.ts";
import { mayBeSuccessor, type BeforeAndAfter } from "../successors.ts";
import { type DataLocation, dataLocationsOf } from "./data-locations.ts";

/**
 * Names the volumes and writable host paths that a service stops using, and the volumes that the
 * whole stack does.
 */
export function unmountedVolumeWarnings(
  views: BeforeAndAfter,
  request: DeployRequest,
  data: readonly StackData[],
): string[] {
  const used = new Map(data.map((place) => [place.name, place]));
  const services = deployedServices(views.after, request.name);
  const content = runningContent(views.before, request.name);
  const places = content ? dataLocationsOf(views.before, content) : [];
  const warnings: string[] = [];
  const described = new Set<string>();
  for (const old of deployedServices(views.before, request.name)) {
    for (const { type, source, target } of mountsOf(old)) {
      const pin = type === "volume" ? source : pinOfPath(places, old, target);
      const nodes = pin === undefined ? "" : nodesOf(views.before, pin);
      if (nodes === "") continue;
      const successors = services.filter((next) => mayBeSuccessor(views, old, next));
      const mounts = successors.flatMap(mountsOf).filter((mount) => mount.target === target);
      const [next] = mounts;
      if (next === undefined || mounts.some((mount) => mount.source === source)) continue;
      described.add(source);
      // The client describes a folder that becomes read-only files.
      if (next.type === "bundle") continue;
      const advises =
        type === "volume" &&
        request.spec !== undefined &&
        used.get(next.source)?.startsEmpty !== false;
      warnings.push(
        `Warning: ${old.spec.name} has its data of ${target} in ${type === "volume" ? "volume" : "the path"} ${source} on ${nodes}, but this plan mounts ${next.source || `an empty ${next.type}`} there.` +
          ` The data stay in ${source}.${advises ? ` ${adviceFor(source)}` : ""}`,
      );
    }
  }
  const advises = request.spec !== undefined && data.some(({ startsEmpty }) => startsEmpty);
  // A removed stack has only its pins.
  const earlier = content
    ? places.filter(({ kind }) => kind === "volume")
    : [...views.before.list("volume")].filter(
        (pin) => pin.owner === request.name && pin.replica === undefined,
      );
  for (const { name } of earlier) {
    const nodes = used.has(name) || described.has(name) ? "" : nodesOf(views.before, name);
    if (nodes !== "") {
      warnings.push(
        `No service of this plan mounts volume ${name}. Its data stay on ${nodes}.${advises ? ` ${adviceFor(name)}` : ""}`,
      );
    }
  }
  return warnings;
}

function adviceFor(name: string): string {
  return `To keep using them, mount a volume that has \`name: ${name}\` in the top-level \`volumes\`.`;
}

function pinOfPath(
  places: readonly DataLocation[],
  { id }: Service,
  target: string,
): string | undefined {
  return places.find(
    ({ path, users }) => path?.replica.target === target && users[0].serviceId === id,
  )?.name;
}

function mountsOf({ spec }: Service): readonly Mount[] {
  return spec.task.container.mounts ?? [];
}

/** Names the nodes that store the volume. Empty if no node is known to have the volume. */
function nodesOf(view: View, name: string): string {
  const pin = volumeNamed(view, name);
  const isPinned = pin?.isCreated === true && pin.nodeId !== "";
  return nodeNames(view, isPinned ? [pin.nodeId] : copiesOf(view, name).map(({ node }) => node.id));
}
