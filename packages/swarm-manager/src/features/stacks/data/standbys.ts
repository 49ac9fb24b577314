import type { RevisionSpec, View } from "@waggle/swarm-state";
import { meetsConstraints } from "../../../planner/placement.ts";
import { standbySettingsOf } from "../../../rules/standby.ts";
import type { Place } from "./places.ts";

/** For each volume of a revision that gets a standby copy, how old that may be. And why a service gets none. */
export function plannedStandbys(
  view: View,
  { services }: RevisionSpec,
  places: readonly Place[],
): { readonly everyMs: ReadonlyMap<string, number>; readonly warnings: readonly string[] } {
  const asking = services
    .flatMap(({ spec }) => {
      const settings = standbySettingsOf(spec);
      return settings === undefined ? [] : [{ name: spec.name, ms: settings.everyMs }];
    })
    .sort((a, b) => a.ms - b.ms);
  const open = new Set(places.filter(({ getsPin }) => getsPin));
  const everyMs = new Map<string, number>();
  const warnings: string[] = [];
  for (const { name, ms } of asking) {
    const group: Place[] = [];
    // Services that share a volume are copied together. The set grows while it is read.
    const members = new Set([name]);
    for (const member of members)
      for (const place of open) {
        if (!place.users.some(({ service }) => service.name === member)) continue;
        open.delete(place);
        group.push(place);
        for (const { service } of place.users) members.add(service.name);
      }
    const obstacle = group.length === 0 ? undefined : obstacleOf(view, group);
    if (obstacle === undefined) for (const place of group) everyMs.set(place.name, ms);
    else warnings.push(`${name} gets no standby copy ${obstacle}.`);
  }
  return { everyMs, warnings };
}

function obstacleOf(view: View, group: readonly Place[]): string | undefined {
  const { path, users } = group.find((place) => place.path !== undefined) ?? {};
  if (path !== undefined)
    return `while ${users?.[0].service.name} has data in the path ${path.path} of the host, which is not copied. Put these data into a volume`;
  if (view.count("node") === 1) return "until a second node joins the swarm";
  const specs = group.flatMap((place) => place.users.map(({ spec }) => spec));
  const suitable = [...view.list("node")].filter((node) =>
    specs.every((spec) => meetsConstraints(node, spec)),
  );
  return suitable.length > 1 ? undefined : "until a second node meets the placement constraints";
}
