/**
 * Transports within one process: for tests, simulations, and programs with several nodes in one
 * process. They have the same limits as a real network, and optional latency, loss and partitions.
 * @packageDocumentation
 */
export type { MemoryNetworkOptions, MemoryTimers, PartitionOptions } from "./options.ts";
export { createMemoryNetwork, type MemoryNetwork, type MemoryNetworkStats } from "./network.ts";
