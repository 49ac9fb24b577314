/**
 * Compliance tests and a benchmark for any {@link RaftStore}. For stores that use a {@link Vfs},
 * also crash tests and a simulated file system with failures. Works with any test framework.
 * @packageDocumentation
 */
export type { AppendBenchOptions, AppendBenchResult } from "./bench.ts";
export type { ComplianceCase, StoreUnderTest } from "./case.ts";
export { type CrashCase, crashCases, type CrashSubject, runCrashSeed } from "./crash.ts";
export type { FaultVfs, FaultVfsOptions, VfsFault, VfsOperation } from "./fault-vfs.ts";
export { benchAppends, fillStore } from "./bench.ts";
export { complianceCases } from "./compliance.ts";
export { createFaultVfs } from "./fault-vfs.ts";
