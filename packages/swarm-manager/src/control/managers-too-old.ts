import { hostnameOf, STANDBY_EVERY_LABEL } from "@waggle/swarm-state";
import type { Annotations, StoreErrorOptions, View } from "@waggle/swarm-state";
import { STANDBYS_SINCE, understoodVersion } from "@waggle/swarm-state/internal";
import { type ControlError, precondition } from "../errors.ts";
import { featureName } from "../feature-names.ts";

/** What a manager of an earlier release does not understand. */
export type NewContent = NonNullable<StoreErrorOptions["newContent"]>;

/**
 * The error for content that some managers do not understand. It names the content and those
 * managers. `versions` has the state version of each manager by node id; by default, the versions
 * that the leader stored.
 */
export function managersTooOld(
  view: View,
  content: NewContent,
  versions?: ReadonlyMap<string, number>,
): ControlError {
  const names: string[] = [];
  for (const node of view.list("node")) {
    if (node.manager === undefined) continue;
    const { stateVersion = 1 } = node.manager;
    if ((versions?.get(node.id) ?? stateVersion) >= content.stateVersion) continue;
    names.push(hostnameOf(node) || node.id);
  }
  const pending =
    names.length === 0
      ? "The last one was updated just now. Nothing was changed. Try again in a few seconds."
      : `Not updated yet: ${names.join(", ")}. Nothing was changed. Update them and try again. If an update is held, end that with \`swarm-node machine update --finalize\`.`;
  return precondition(
    `${featureName(content.kind, content.path)} need a newer release on every manager. ${pending}`,
  );
}

/**
 * Rejects standby labels unless all managers support them. Leaders of earlier releases would ignore
 * them.
 * @throws ControlError `failed-precondition`
 */
export function requireStandbys(view: View, { labels }: Annotations): void {
  if (labels[STANDBY_EVERY_LABEL] !== undefined && understoodVersion(view) < STANDBYS_SINCE) {
    throw managersTooOld(view, { kind: "volume", path: "standby", stateVersion: STANDBYS_SINCE });
  }
}
