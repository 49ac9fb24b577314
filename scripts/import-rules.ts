interface AllowedImports {
  readonly values: readonly string[];
  readonly types: readonly string[];
}

// The allowed imports between packages, as in docs/ARCHITECTURE.md. From `types`, only
// `import type` is allowed. All other imports are forbidden.
export const allowedImports: Readonly<Record<string, AllowedImports>> = {
  "raft-core": { values: [], types: [] },
  "raft-storage": { values: ["raft-core"], types: [] },
  raft: { values: ["raft-core"], types: ["raft-storage", "transport"] },
  "gossip-swim": { values: [], types: [] },
  transport: { values: [], types: [] },
  "swarm-state": { values: [], types: [] },
  store: { values: ["raft", "raft-storage", "swarm-state", "transport"], types: [] },
  "swarm-manager": { values: ["swarm-state"], types: [] },
  "swarm-agent": { values: ["swarm-state"], types: [] },
  "swarm-identity": { values: [], types: [] },
  "engine-api": { values: ["client", "swarm-state"], types: ["swarm-manager"] },
  client: { values: [], types: [] },
  compose: { values: [], types: ["client"] },
  deploy: { values: ["client", "compose"], types: [] },
  "host-network": { values: [], types: [] },
  relay: { values: [], types: [] },
  node: {
    values: [
      "client",
      "engine-api",
      "gossip-swim",
      "host-network",
      "raft",
      "raft-core",
      "raft-storage",
      "relay",
      "swarm-agent",
      "swarm-identity",
      "swarm-manager",
      "swarm-state",
      "transport",
    ],
    types: [],
  },
  simkit: { values: [], types: [] },
  machines: { values: ["client"], types: [] },
  "local-swarm": { values: ["client", "node"], types: [] },
  "test-hosts": { values: [], types: [] },
};

/** Additional imports of the entry point `/testing` of a package, which contains a simulation. */
export const testingImports: Readonly<Record<string, readonly string[]>> = {
  raft: ["raft-storage", "simkit"],
  node: ["simkit"],
  "local-swarm": ["test-hosts"],
};

/**
 * The files in `nodeLayers` that use the real machine without a port. A simulation never runs them.
 */
export const notSimulated: readonly string[] = [
  // The dashboard.
  "manager/dashboard/in-batches.ts",
  "manager/dashboard/live-stream.ts",
  "manager/dashboard/risks.ts",
  "manager/dashboard/stacks.ts",
  // The doctor's probes.
  "protocols/doctor/check-direction.ts",
  "protocols/doctor/datagram-probes.ts",
  "protocols/doctor/read-firewall.ts",
  "protocols/doctor/serve-probes.ts",
  "protocols/doctor/try-connect.ts",
  // Scrapes of metrics.
  "task-networks/network-metrics.ts",
];

export const USE_PLATFORM =
  "A simulation runs this code: use the node's platform (base/platform.ts) instead.";

const PLATFORM_MODULES = ["fs", "timers", "os", "dgram", "dns", "perf_hooks"];

/**
 * Folders that contain only computation: no platform modules, clocks, random numbers or processes.
 */
export const coreFolders: readonly string[] = [
  "packages/raft-core/src/**/*.ts",
  "packages/raft-storage/src/*.ts",
  "packages/raft-storage/src/memory/**/*.ts",
  "packages/gossip-swim/src/*.ts",
  "packages/gossip-swim/src/core/**/*.ts",
  "packages/gossip-swim/src/codec/**/*.ts",
  "packages/gossip-swim/src/table/**/*.ts",
  "packages/gossip-swim/src/serf/core/**/*.ts",
  "packages/transport/src/*.ts",
  "packages/transport/src/framing/**/*.ts",
  "packages/swarm-state/src/**/*.ts",
  "packages/swarm-manager/src/addressing/**/*.ts",
  "packages/swarm-manager/src/planner/**/*.ts",
  "packages/swarm-manager/src/rules/*.ts",
  "packages/swarm-manager/src/rules/{endpoints,schedules}/*.ts",
  "packages/host-network/src/core/**/*.ts",
  "packages/simkit/src/**/*.ts",
];

interface Pattern {
  readonly regex: string;
  readonly allowTypeImports?: boolean;
  readonly message: string;
}

interface Place {
  readonly core: boolean;
  /** Further packages that it may import. */
  readonly more?: readonly string[];
  /** Whether it must use the node's platform for time, disk and network. */
  readonly simulated?: boolean;
}

/** Returns the setting of the lint rule `no-restricted-imports` for one package. */
export function restrictedImports(
  name: string,
  { core, more = [], simulated = false }: Place,
): ["error", { patterns: Pattern[] }] {
  const { values: always, types } = allowedImports[name] ?? { values: [], types: [] };
  const values = [...always, ...more];
  const others = Object.keys(allowedImports).filter(
    (other) => other !== name && !values.includes(other),
  );
  const patterns = others.map((other): Pattern => ({
    // A package that contains the built files of another one imports them as `#other`.
    regex: `^(@waggle/|#)${other}(/|$)`,
    allowTypeImports: types.includes(other),
    message: types.includes(other)
      ? `${name} may import types of ${other} only: use import type.`
      : `${name} may not import ${other}: see docs/ARCHITECTURE.md.`,
  }));
  patterns.push({ regex: "^@waggle/swarm-node", message: "Packages may not import the app." });
  if (simulated) {
    patterns.push({
      regex: `^node:(${PLATFORM_MODULES.join("|")})(/|$)`,
      message: USE_PLATFORM,
    });
  }
  if (core) {
    patterns.push({
      regex: "^node:",
      message: "A core must not use modules of Node: declare an interface instead.",
    });
  }
  return ["error", { patterns }];
}
