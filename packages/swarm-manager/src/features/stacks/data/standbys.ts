import type { RevisionSpec, View } from "@waggle/swarm-state";
import { standbySettingsOf } from "../../../rules/standby.ts";
import type { Place } from "./places.ts";

/** For each volume of a revision that gets a standby copy, how old that may be. And what the copies lack. */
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
    // Services that share a volume are copied together. The set grows while it is read.
    const group = new Set([name]);
    for (const member of group)
      for (const place of open) {
        if (!place.users.some(({ service }) => service.name === member)) continue;
        open.delete(place);
        for (const { service } of place.users) group.add(service.name);
        if (place.path === undefined) everyMs.set(place.name, ms);
        else
          warnings.push(
            `The standby copy of ${member} does not include ${place.path.path}, which is a path of the host. To protect these files, keep them in a named volume.`,
          );
      }
  }
  if (everyMs.size > 0 && view.count("node") === 1)
    warnings.push("The swarm has only one node. Standby copies begin when a second one joins.");
  return { everyMs, warnings };
}
