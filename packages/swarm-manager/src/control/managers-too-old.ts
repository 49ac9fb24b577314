import type { View } from "@waggle/swarm-state";
import { hostnameOf } from "@waggle/swarm-state/internal";
import { type ControlError, precondition } from "../errors.ts";

/** The error for a change that needs this state version. It names the managers that lack it. */
export function managersTooOld(view: View, stateVersion: number): ControlError {
  const names = [...view.list("node")]
    .filter(({ manager }) => manager !== undefined && (manager.stateVersion ?? 1) < stateVersion)
    .map((node) => hostnameOf(node) || node.id);
  const pending =
    names.length === 0
      ? "The last one was updated just now. Nothing was changed. Try again in a few seconds."
      : `Not updated yet: ${names.join(", ")}. Nothing was changed. Update them and try again. If an update is held, end that with \`swarm-node machine update --finalize\`.`;
  return precondition(`this change needs a newer release on every manager. ${pending}`);
}
