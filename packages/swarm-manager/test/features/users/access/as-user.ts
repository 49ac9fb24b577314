import type { Caller } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import type { ControlApi } from "../../../../src/index.ts";

export const CI: Caller = { name: "ci", role: "deploy", stacks: ["shop"] };

export const inStack = (name: string) => ({ labels: { [STACK_LABEL]: name } });

/** Calls a method as the Engine API does for a user. */
export function asUser<M extends keyof ControlApi>(
  api: ControlApi,
  method: M,
  request: Parameters<ControlApi[M]>[0],
  caller = CI,
): Promise<unknown> {
  const isPlan = method === "planStack" || method === "previewChange";
  return api[isPlan ? "readAs" : "writeAs"]({ caller, method, request });
}
