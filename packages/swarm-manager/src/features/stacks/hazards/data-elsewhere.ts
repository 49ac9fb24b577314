import { meetsConstraints } from "../../../planner/placement.ts";
import { copiesOf } from "../../../planner/volumes/copies.ts";
import { VolumePins } from "../../../planner/volumes/pins.ts";
import type { Hazard } from "../api.ts";
import { type DataLocation, dataLocationsOf } from "../data/data-locations.ts";
import { newerCopyWarnings } from "../data/newer-copies.ts";
import type { TriedDeployment } from "./tried.ts";

/** Finds data that tasks would begin to use on one node, while another has other or newer files. */
export async function dataElsewhereHazards(tried: TriedDeployment): Promise<Hazard[]> {
  const { context, proposal, views, located } = tried;
  const view = views.before;
  const homes = new VolumePins(view);
  const nodeOf = ({ name, users }: DataLocation): string | undefined => {
    const suitable = () =>
      [...copiesOf(view, name).map(({ node }) => node), ...view.list("node")].find((node) =>
        users.every(({ spec }) => meetsConstraints(node, spec)),
      );
    const pinned = homes.locationOf(name).nodeIds[0];
    return pinned ?? located.pins.find((pin) => pin.name === name)?.nodeId ?? suitable()?.id;
  };
  // `status` reports the newer copies of a volume that is in use.
  const volumes = dataLocationsOf(view, proposal.content)
    .filter(({ name, getsPin }) => getsPin && copiesOf(view, name).length > 0)
    .filter(({ name, kind }) => kind === "volume" && view.countBy("service", "volume", name) === 0)
    .map((place) => ({ name: place.name, nodeId: nodeOf(place) }));
  const messages = [...located.doubts, ...(await newerCopyWarnings(context, view, volumes))];
  return messages.map((message) => ({ code: "data-elsewhere", message }));
}
