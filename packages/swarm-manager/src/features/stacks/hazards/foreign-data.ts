// Keeps a second deployment of a project, such as staging, away from the data of the first.
import type { Mount, ServiceSpec, View } from "@waggle/swarm-state";
import { dataPathOf, STACK_LABEL } from "@waggle/swarm-state/internal";
import { precondition } from "../../../errors.ts";
import { claimantOf, foreignOwnerOf } from "../../../planner/volumes/ownership.ts";
import { deployedServices, stackExists } from "../../../rules/stack-members.ts";
import type { Hazard } from "../api.ts";
import type { TriedDeployment } from "./tried.ts";

/**
 * Finds the data of other stacks that this one would begin to use.
 * @throws ControlError `failed-precondition` if a spec claims an existing stack's volume.
 */
export function foreignDataHazards({ request, proposal, views }: TriedDeployment): Hazard[] {
  const view = views.before;
  const stack = request.name;
  const running = deployedServices(view, stack).flatMap(({ spec }) => mountsOf(spec));
  const inUse = new Set(running.map(sharedPlaceOf));
  const messages = proposal.content.services.flatMap(({ spec }) =>
    mountsOf(spec).flatMap((mount) => {
      const place = sharedPlaceOf(mount);
      const owner = foreignOwnerOf(view, mount);
      if (owner !== undefined && request.spec !== undefined && stackExists(view, owner)) {
        throw precondition(
          `service ${spec.name}: the volume ${mount.source} belongs to the stack ${owner}. Nothing changed.` +
            " For data of its own, remove the volume's `name`. To share it, write `external: true`.",
        );
      }
      if (place === undefined || inUse.has(place)) return [];
      const other = owner ?? twinOf(view, { stack, spec, mount });
      if (other === undefined) return [];
      return `${stack} would use the data of the stack ${other} in ${place}. For data of its own, ${place === `volume ${mount.source}` ? "remove the volume's `name`" : "put ${COMPOSE_PROJECT_NAME} into that path"}.`;
    }),
  );
  return [...new Set(messages)].map((message) => ({ code: "foreign-data", message }));
}

/** Another stack whose service of the same name writes to the same place. */
function twinOf(
  view: View,
  { stack, spec, mount }: { stack: string; spec: ServiceSpec; mount: Mount },
): string | undefined {
  if (mount.readOnly) return undefined;
  const suffix = spec.name.slice(stack.length);
  const isSame = (other: Mount): boolean =>
    other.target === mount.target && sharedPlaceOf(other) === sharedPlaceOf(mount);
  for (const { name } of view.list("stack")) {
    const twin = name === stack ? undefined : view.byName("service", `${name}${suffix}`)?.spec;
    if (twin?.labels[STACK_LABEL] === name && mountsOf(twin).some(isSame)) return name;
  }
  return undefined;
}

/** Names the files behind a mount, unless its stack has declared them as `external`. */
function sharedPlaceOf(mount: Mount): string | undefined {
  if (mount.type === "volume" && claimantOf(mount) === undefined) return undefined;
  const { device = "", o = "" } = mount.volume?.driver?.options ?? {};
  const path = dataPathOf(mount);
  if (path !== undefined) return `the path ${path}`;
  if (mount.type !== "volume") return undefined;
  // Other options may hold a password.
  const [server = ""] = /(?<=\baddr=)[^,]+/.exec(o) ?? [];
  return device.includes("/") ? `the share ${server}${device}` : `volume ${mount.source}`;
}

function mountsOf({ task }: ServiceSpec): readonly Mount[] {
  return task.container.mounts ?? [];
}
