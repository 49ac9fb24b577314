import type { Service, View } from "@waggle/swarm-state";
import type { ServiceSelection, ServiceView } from "../api.ts";
import { SERVICES_PER_LIST_SLICE_MAX } from "../limits.ts";
import type { ControlContext } from "../method.ts";
import { serviceViews } from "../service-view.ts";
import { type Pause, readInSlices } from "./read-in-slices.ts";
import { byId, type ListRequest, readList, smallestCandidateSet, withAnyKey } from "./read-list.ts";
import { listRequestOf } from "./select-objects.ts";

/** The selected services with their task counts, sorted by id. */
export function listServices(
  view: View,
  selection: ServiceSelection | undefined = {},
  { store, clock }: ControlContext,
): readonly ServiceView[] | Promise<readonly ServiceView[]> {
  const request = requestOf(view, selection);
  const isLong =
    selection.limit === undefined &&
    smallestCandidateSet(view, "service", request.candidates).size > SERVICES_PER_LIST_SLICE_MAX;
  return isLong && clock !== undefined
    ? readInSlices(store, clock, (frozen, pause) => readLongList(frozen, selection, pause))
    : serviceViews(view, readList(view, "service", request).sort(byId));
}

async function readLongList(
  view: View,
  selection: ServiceSelection,
  pause: Pause,
): Promise<ServiceView[]> {
  const request = { ...requestOf(view, selection), limit: SERVICES_PER_LIST_SLICE_MAX };
  const found: ServiceView[] = [];
  for (let { after } = request; ; after = found.at(-1)?.service.id) {
    const page = readList(view, "service", { ...request, after });
    found.push(...serviceViews(view, page));
    if (page.length < request.limit) return found;
    if (pause !== undefined) await pause();
  }
}

function requestOf(view: View, selection: ServiceSelection): ListRequest<Service> {
  const { modes } = selection;
  return listRequestOf(view, "service", selection, {
    candidates: [withAnyKey(view, "service", "mode", modes)],
    matches: ({ spec }) => modes?.includes(spec.mode.type) !== false,
  });
}
