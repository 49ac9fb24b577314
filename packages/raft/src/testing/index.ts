/**
 * Tests your state machines in a Raft group in one process and in virtual time, with faults and
 * checkers. It runs production code on simulated disks and a simulated network. The same seed
 * repeats a run exactly. Works with any test framework.
 * @packageDocumentation
 */
export { ClientHistory } from "./client-history.ts";
export { createTestCluster } from "./cluster.ts";
export { TestClusterError, type TestClusterErrorCode } from "./errors.ts";
export { checkLinearizable, createRandom, mapModel, registerModel } from "#simkit";

export type { CrashKind, DiskFaultOptions, TestMember } from "./member.ts";
export type { TestCluster, TestClusterOptions, WaitOptions } from "./cluster.ts";
export type { TestNetwork, TestNetworkOptions } from "./network.ts";
export type { Operation, SequentialModel, LinearizabilityResult } from "#simkit";
