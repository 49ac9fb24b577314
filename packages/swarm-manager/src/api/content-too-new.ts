import { STATE_VERSION, type View } from "@waggle/swarm-state";
import { swarmStateVersion } from "@waggle/swarm-state/internal";
import { checkParameters } from "../requests.ts";
import type { CallerCall } from "./caller.ts";
import { type ControlWrite, WRITE_METHODS } from "./control-methods.ts";

/**
 * The state version that a write needs, if the swarm's version is lower. A leader with a lower
 * version ignores new fields, so the write must not be sent to it.
 * @throws ControlError `invalid-argument` for a malformed request.
 */
export function missingStateVersion(
  view: View,
  name: ControlWrite,
  request: unknown,
): number | undefined {
  const understood = swarmStateVersion(view);
  if (understood === STATE_VERSION) return undefined;
  const { since = 1, request: schema } = WRITE_METHODS[name];
  checkParameters(schema, name, request);
  if (name === "writeAs") {
    const call = request as CallerCall;
    // The leader refuses unknown methods.
    if (!Object.hasOwn(WRITE_METHODS, call.method)) return undefined;
    return missingStateVersion(view, call.method as ControlWrite, call.request);
  }
  const needed = Math.max(since, schema.newest?.(request as never)?.stateVersion ?? 1);
  return needed > understood ? needed : undefined;
}
