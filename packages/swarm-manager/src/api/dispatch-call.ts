import { createServer } from "@waggle/swarm-state/calls";
import type { ControlApi, FullControlApi } from "./control-api.ts";
import { WRITE_METHODS } from "./control-methods.ts";
import { ControlError } from "../errors.ts";

/**
 * Runs a forwarded call on the leader. Checks method name and parameters first. Pass the `api` from `createControlApi`,
 * which never forwards a call again.
 * @throws ControlError `unimplemented` for an unknown method, `invalid-argument` for invalid parameters, and errors of the
 * method.
 */
export function dispatchControlCall(
  api: ControlApi,
  method: string,
  params: unknown,
): Promise<unknown> {
  // The server refuses methods that `api` lacks.
  return createServer(WRITE_METHODS, api as Required<FullControlApi>, ControlError)(method, params);
}
