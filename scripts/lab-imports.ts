/**
 * The lab imports packages by their entry points. Each of these files of `lab/` may also import the paths that begin with
 * its regular expression.
 */
export const labPathImports: Readonly<Record<string, string>> = {
  // A package's own benchmarks and simulations are not published, so they have no entry point.
  "bench-raft.ts": "packages/raft/benchmarks/",
  "bench/orchestration.ts": "packages/swarm-manager/benchmarks/",
  "bench/throughput.ts": "packages/host-network/benchmarks/",
  "sim-gossip.ts": "packages/gossip-swim/benchmarks/",
  "soak/simulations.ts": "packages/[^/]+/test/simulation/",
  // The app is published as a bundle, and exports nothing.
  "support/interrupt.ts": "apps/swarm-node/src/processes/abort-with-npm",
  // This test watches the private tables of the API's fields, to find those that the comparison does not send.
  "test/compare.test.ts": "packages/engine-api/src/",
};
