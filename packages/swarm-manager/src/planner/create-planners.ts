import { createNodeAddressPlanner } from "./node-addresses.ts";
import { createOrchestrator, type OrchestratorOptions } from "./orchestrator/orchestrator.ts";
import type { Planner } from "./planner.ts";
import { createReaper } from "./reaper.ts";
import { createScheduler } from "./scheduler/scheduler.ts";
import { createUpdater } from "./updater/updater.ts";

/** Creates all planners of a swarm, in the order in which a planner loop calls them. */
export function createPlanners(options: OrchestratorOptions): readonly Planner[] {
  return [
    createOrchestrator(options),
    createUpdater(options),
    createScheduler(),
    createNodeAddressPlanner(),
    createReaper(),
  ];
}
