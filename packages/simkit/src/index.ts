/**
 * Building blocks for deterministic simulations: seeded random numbers, virtual clock, simulated
 * network and disk, histories. No platform and no imports. The same seed gives exactly the same
 * history.
 * @packageDocumentation
 */
export { createSimulatedDisk, type SimulatedDisk, type SimulatedDiskOptions } from "./disk.ts";
export { drawFaultPlan, noFaults, noNetworkFaults } from "./fault-plan.ts";
export { createHistory, type History } from "./history.ts";
export { InvariantError } from "./internal/assert.ts";
export {
  eventsMaxDefault,
  failuresMaxDefault,
  fileBytesMax,
  historyLinesMaxDefault,
  linearizationStatesMaxDefault,
} from "./limits.ts";
export { checkLinearizable, type LinearizabilityResult } from "./linearizability/check.ts";
export { mapModel, registerModel, versionedStoreModel } from "./linearizability/models.ts";
export { createPacketSimulator } from "./packet-simulator.ts";
export { createRandom, type Random } from "./prng.ts";
export { runSeeds } from "./runner.ts";
export { createScheduler, type Scheduler, type SchedulerOptions } from "./scheduler.ts";
export { createVirtualClock, type VirtualClock } from "./virtual-clock.ts";
export type {
  DiskFaults,
  FaultPlan,
  FaultPlanBounds,
  NetworkFaults,
  ProcessFaults,
} from "./fault-plan.ts";
export type {
  MapInput,
  RegisterInput,
  RegisterOutput,
  VersionedInput,
  VersionedObject,
  VersionedOutput,
} from "./linearizability/models.ts";
export type { Operation, SequentialModel } from "./linearizability/operation.ts";
export type { PacketCounts, PacketSimulator, PacketSimulatorOptions } from "./packet-simulator.ts";
export type { RunSeedsOptions, RunSummary, SeedFailure, SeedOutcome } from "./runner.ts";
