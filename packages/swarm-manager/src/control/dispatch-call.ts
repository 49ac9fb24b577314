import { checkParameters } from "../requests.ts";
import type { ControlApi } from "./control-api.ts";
import { CONTROL_WRITES, WRITE_METHODS } from "./control-methods.ts";
import type { ControlWrite } from "./control-methods.ts";
import { ControlError } from "../errors.ts";

/**
 * Runs a forwarded call on the leader. Checks method name and parameters first. Pass the `api` from `createControlApi`,
 * which never forwards a call again.
 * @throws ControlError `unimplemented` for an unknown method, `invalid-argument` for invalid parameters, and errors of the
 * method.
 */
export async function dispatchControlCall(
  api: ControlApi,
  method: string,
  params: unknown,
): Promise<unknown> {
  const known = CONTROL_WRITES.find((name) => name === method);
  if (known === undefined || api[known] === undefined) {
    throw new ControlError("unimplemented", `no such control method: ${method.slice(0, 64)}`);
  }
  checkParameters(WRITE_METHODS[known].request, method, params);
  const methods = api as Readonly<Record<ControlWrite, (request: never) => Promise<unknown>>>;
  return methods[known](params as never);
}
