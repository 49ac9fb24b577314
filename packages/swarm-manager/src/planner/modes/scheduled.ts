import type { Service } from "@waggle/swarm-state";
import { openRunOf } from "@waggle/swarm-state/internal";
import { isResult, type Replica } from "../replicas.ts";
import type { Decision, Mode } from "./mode.ts";

/**
 * The rules of a job that has a schedule: those of its mode during a run, and no tasks between
 * runs.
 */
export function withScheduleRules(mode: Mode): Mode {
  return {
    decideAll: (view, service, replicas) =>
      mode
        .decideAll(view, service, replicas)
        .map(([replica, decision]) => [replica, adjust(service, replica, decision)]),
    decideOne(view, service, replica) {
      const decision = mode.decideOne(view, service, replica);
      return decision && adjust(service, replica, decision);
    },
    startNext: (view, service, changed) =>
      (openRunOf(service) && mode.startNext?.(view, service, changed)) ?? [],
  };
}

/**
 * Adjusts a decision for a scheduled job. A changed spec stops no task of the run under way, and a
 * lower scale deletes no task of a kept run.
 */
function adjust(service: Service, { slot, tasks, live }: Replica, decision: Decision): Decision {
  if (decision === "remove" && slot === 0) return decision;
  if (openRunOf(service) === undefined) return "stop";
  if (decision === "remove") return "keep";
  const isOlder = live.some(({ specVersion }) => specVersion !== service.specVersion);
  const isDone = tasks.some((task) => isResult(service, task));
  return decision === "stop" && isOlder && !isDone ? "keep" : decision;
}
