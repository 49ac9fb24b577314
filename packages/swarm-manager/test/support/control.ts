import type { SwarmStore } from "@waggle/swarm-state";
import {
  type ControlApi,
  type ControlApiOptions,
  type ControlError,
  createControlApi,
  isControlError,
} from "../../src/index.ts";
import { openStore } from "./open-store.ts";
import { createIds, idOf } from "./samples.ts";

/** The control API of a leader, `m1`, on a store of its own. */
export function openControl(
  options: Partial<Pick<ControlApiOptions, "barrier" | "membership" | "clock">> = {},
): { readonly store: SwarmStore; readonly api: ControlApi } {
  const store = openStore();
  const leader = {
    leader: true,
    learner: false,
    reachability: "reachable",
    address: "10.0.0.9:1",
  } as const;
  const api = createControlApi({
    store,
    barrier: () => Promise.resolve(),
    managers: () => new Map([[idOf("m1"), leader]]),
    membership: { canRemoveManager: () => true },
    newId: createIds(),
    ...options,
  });
  return { store, api };
}

/** Why a call is refused. */
export async function rejection(call: Promise<unknown>): Promise<ControlError> {
  const error: unknown = await call.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  if (!isControlError(error)) throw new Error(`no ControlError but ${String(error)}`);
  return error;
}

/** The same in a line: `code: message`. */
export async function refused(call: Promise<unknown>): Promise<string> {
  const { code, message } = await rejection(call);
  return `${code}: ${message}`;
}
