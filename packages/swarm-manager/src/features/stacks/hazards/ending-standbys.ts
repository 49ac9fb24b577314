import { volumeNamed } from "@waggle/swarm-state";
import { durationText } from "../../../rules/format.ts";
import { STANDBY_UNWANTED_MS } from "../../../rules/limits.ts";
import { nodeStateText } from "../../../rules/volume-advice.ts";
import type { Hazard } from "../api.ts";
import { dataLocationsOf } from "../data/data-locations.ts";
import { plannedStandbys } from "../data/standbys.ts";
import type { TriedDeployment } from "./tried.ts";

/** Finds the volumes that stay in use, but lose their standby copy. */
export function endingStandbyHazards({ proposal: { content }, views }: TriedDeployment): Hazard[] {
  const places = dataLocationsOf(views.after, content);
  const { wanted } = plannedStandbys(views.after, content, places);
  const own = new Set(content.services.map(({ spec }) => spec.name));
  return places.flatMap(({ name }) => {
    const { settings, copy, askedBy = "" } = volumeNamed(views.before, name)?.standby ?? {};
    // A service of another stack may still request the standby of a shared volume.
    if (!settings || !copy || wanted.has(name) || !own.has(askedBy)) return [];
    const stays = durationText(Math.max(STANDBY_UNWANTED_MS, copy.points?.keepMs ?? 0));
    return {
      code: "standby-ends",
      message: `Volume ${name} gets no more standby copies. The last one, on ${nodeStateText(views.before, copy.nodeId)}, stays for ${stays}. To keep the standby, write \`x-standby\` in the Compose file.`,
    };
  });
}
