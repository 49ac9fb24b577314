import { type RevisionSpec, type View, volumeNamed } from "@waggle/swarm-state";
import { meetsConstraints } from "../../../planner/placement.ts";
import { standbySettingsOf } from "../../../rules/standby.ts";
import { durationText } from "../../../rules/format.ts";
import type { DataLocation } from "./data-locations.ts";

/**
 * Plans the standby copies of a revision. Returns each volume's maximum copy age and recovery point
 * retention, and warnings about services that cannot get a standby copy.
 */
export function plannedStandbys(
  view: View,
  { services }: RevisionSpec,
  locations: readonly DataLocation[],
): {
  readonly everyMs: ReadonlyMap<string, number>;
  readonly keepMs: ReadonlyMap<string, number>;
  /**
   * The volumes and paths whose services request a standby, including those that cannot get one
   * now.
   */
  readonly wanted: ReadonlySet<string>;
  readonly warnings: readonly string[];
} {
  const requests = services
    .flatMap(({ spec }) => {
      const settings = standbySettingsOf(spec);
      return settings === undefined
        ? []
        : [{ name: spec.name, ms: settings.everyMs, keeps: settings.keepMs ?? 0 }];
    })
    .sort((a, b) => a.ms - b.ms);
  const open = new Set(locations.filter(({ getsPin }) => getsPin));
  const everyMs = new Map<string, number>();
  const keepMs = new Map<string, number>();
  const warnings: string[] = [];
  for (const { name, ms } of requests) {
    const group: DataLocation[] = [];
    // Services that share a volume are copied together. The set grows while it is read.
    const members = new Set([name]);
    for (const member of members) {
      for (const place of open) {
        if (!place.users.some(({ service }) => service.name === member)) continue;
        open.delete(place);
        group.push(place);
        for (const { service } of place.users) members.add(service.name);
      }
    }
    const obstacle = group.length === 0 ? undefined : obstacleOf(view, group);
    if (obstacle === undefined) for (const place of group) everyMs.set(place.name, ms);
    const keeps = Math.max(
      ...requests.filter((each) => members.has(each.name)).map((each) => each.keeps),
    );
    const getsPoints = keeps > 0 && group.every(({ path }) => path === undefined);
    if (getsPoints) for (const place of group) keepMs.set(place.name, keeps);
    const meanwhile = getsPoints ? " Until then, its points in time are on its own node." : "";
    if (obstacle !== undefined) {
      warnings.push(`${name} gets no standby copy ${obstacle}.${meanwhile}`);
    }
  }
  const wanted = new Set(
    locations.filter((place) => place.getsPin && !open.has(place)).map(({ name }) => name),
  );
  return { everyMs, keepMs, wanted, warnings };
}

function obstacleOf(view: View, group: readonly DataLocation[]): string | undefined {
  const { path, users } = group.find((place) => place.path !== undefined) ?? {};
  if (path !== undefined) {
    return `while ${users?.[0].service.name} has data in the path ${path.path} of the host, which is not copied. Put this data into a volume`;
  }
  if (view.count("node") === 1) return "until a second node joins the swarm";
  const specs = group.flatMap((place) => place.users.map(({ spec }) => spec));
  const suitable = [...view.list("node")].filter((node) =>
    specs.every((spec) => meetsConstraints(node, spec)),
  );
  return suitable.length > 1 ? undefined : "until a second node meets the placement constraints";
}

/** Tells which recovery points a volume loses to a shorter `keep`. */
export function shorterHistoryWarnings(
  view: View,
  name: string,
  planned: Pick<ReturnType<typeof plannedStandbys>, "wanted" | "keepMs">,
): string[] {
  const { settings, copy } = volumeNamed(view, name)?.standby ?? {};
  if (settings === undefined || !planned.wanted.has(name)) return [];
  const [currentKeepMs, keepMs] = [copy?.points?.keepMs, planned.keepMs.get(name)];
  if (currentKeepMs === undefined || (keepMs ?? 0) >= currentKeepMs) return [];
  return keepMs === undefined
    ? [
        `Volume ${name} gets no more points in time. The existing ones are kept for ${durationText(currentKeepMs)}.`,
      ]
    : [
        `The points in time of volume ${name} that are older than ${durationText(keepMs)} are deleted.`,
      ];
}
