/**
 * Whole swarms of real nodes on simulated hosts, in virtual time.
 * @packageDocumentation
 */
export type { SimulatedHost } from "./host.ts";
export type { LinkModel, SimulatedNetwork } from "./network.ts";
export type { SentFrame } from "./channel.ts";
export type { ProgramEvent } from "./programs.ts";
export { createSimulatedSwarm, type SimulatedSwarm, type SimulatedSwarmOptions } from "./swarm.ts";
