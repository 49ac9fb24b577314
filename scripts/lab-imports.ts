/**
 * The lab imports packages by their entry points. Each of these files of `lab/` may also import the
 * paths that begin with its regular expression.
 */
export const labPathImports: Readonly<Record<string, string>> = {
  // A package's own benchmarks and simulations are not published, so they have no entry point.
  "bench-raft.ts": "packages/raft/benchmarks/",
  "bench/locks.ts": "packages/raft/benchmarks/",
  "bench/locks/bare-writers.ts": "packages/raft/benchmarks/",
  "bench/locks/loads.ts": "packages/raft/benchmarks/",
  "bench/locks/members.ts": "packages/raft/benchmarks/",
  "bench/locks/targets.ts": "packages/raft/benchmarks/",
  "bench/objects.ts": "packages/raft/benchmarks/",
  "bench/objects/stalls.ts": "packages/swarm-manager/benchmarks/",
  "bench/orchestration.ts": "packages/swarm-manager/benchmarks/",
  "bench/throughput.ts": "packages/host-network/benchmarks/",
  "bench/sharing-model.ts": "packages/node/(src/testing|test/simulation)/",
  "bench/growth/packages.ts": "packages/gossip-swim/benchmarks/",
  "sim-gossip.ts": "packages/gossip-swim/benchmarks/",
  "soak/simulations.ts": "packages/[^/]+/test/simulation/",
  "soak/store-application.ts": "packages/raft/test/simulation/",
  // These play thousands of nodes with the private protocols and tasks of a node.
  // `@waggle/node/internal` cannot export those, because the command line imports it and must not
  // load a node.
  "bench/fleet-agent.ts": "packages/node/src/testing/",
  "bench/fleet-node.ts": "packages/node/src/",
  "bench/idle/crowd.ts": "packages/node/src/",
  "bench/thousand/dry-platform.ts": "packages/node/src/",
  // A simulated manager opens no port, so this file serves its dashboard and its metrics.
  "bench/growth/monitoring.ts": "packages/node/src/(manager/dashboard|metrics)/",
  // The model of backups joins the private parts that the manager, the node and the command line
  // have of this one feature.
  "soak/backups/site.ts": "packages/(node/src|swarm-manager)/",
  "soak/backups/storage.ts": "packages/node/src/backups/bucket/",
  "soak/backups/user.ts": "apps/swarm-node/src/offsite/",
  // The app is published as a bundle, and exports nothing.
  "bench/growth/site.ts": "apps/swarm-node/src/cli/program",
  "support/interrupt.ts": "apps/swarm-node/src/processes/abort-with-npm",
  // This test watches the private tables of the API's fields, to find those that the comparison
  // does not send.
  "test/compare.test.ts": "packages/engine-api/src/",
  // This one reads the private table of Compose's keys, for the same purpose.
  "test/compare-compose.test.ts": "packages/compose/src/stack/keys",
};
