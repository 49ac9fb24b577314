/**
 * The layers of one source folder, from the lowest. A layer is a file or folder, or a list of them that do not import each
 * other. Each may import only the layers before it. docs/ARCHITECTURE.md describes their contents.
 */
export type Layers = readonly (string | readonly string[])[];

/** The layers of `@waggle/node` that work on any platform. */
export const nodeLayers: Layers = [
  "base",
  "peer",
  "task-networks",
  "protocols",
  "member-files.ts",
  ["manager", "worker"],
  "membership",
];

const node: Layers = [
  ...nodeLayers,
  "system",
  "engine",
  "metrics",
  "launch.ts",
  "node.ts",
  ["backups", "maintenance.ts"],
  ["internal.ts", "internal-backups.ts"],
  "deprecated.ts",
  "host.ts",
  "index.ts",
  "testing",
];

const app: Layers = [
  ["errors.ts", "limits.ts", "logger.ts", "version.ts"],
  ["io", "own-files.ts", "processes"],
  ["backup.ts", "deploy", "doctor", "remote", "systemd"],
  ["demo", "machine"],
  "cli",
  ["main.ts", "relay-main.ts", "stand-in-main.ts"],
];

const deploy: Layers = [
  ["errors.ts", "events.ts", "limits.ts"],
  "options.ts",
  "deployment.ts",
  ["artifacts", "follow.ts", "revision-source.ts"],
  ["bundles.ts", "images"],
  ["ship.ts", "volumes"],
  "apply.ts",
  "deploy-project.ts",
  "ship-service.ts",
  ["index.ts", "internal.ts"],
];

const machines: Layers = [
  ["limits.ts", "setup-messages.ts"],
  "session.ts",
  "install",
  "swarm",
  ["add.ts", "list.ts", "remove.ts", "update.ts"],
  "index.ts",
];

const manager: Layers = [
  ["limits.ts", "logger.ts", "errors.ts", "internal", "addressing"],
  ["clock.ts", "requests.ts", "require.ts"],
  ["ports", "steady-clock.ts"],
  "rules",
  "planner",
  "loop",
  "authority",
  "dispatcher",
  "liveness",
  "control",
  ["membership", "explain"],
  ["features/users", "features/schedules", "features/https", "features/volumes"],
  ["features/artifacts", "features/routes"],
  "features/stacks",
  ["features/one-offs", "features/alerts"],
  "features/index.ts",
  ["api", "recovery"],
  "manager",
  "internal.ts",
  "deprecated.ts",
  "index.ts",
];

const engineApi: Layers = [
  "limits.ts",
  "errors.ts",
  ["filters.ts", "json", "history", "access"],
  "ports.ts",
  "http",
  ["objects", "control"],
  "engine",
  "lookups",
  ["events", "logs"],
  ["exec", "server"],
  "handlers",
  ["engine-api.ts", "internal.ts"],
  "deprecated.ts",
  "index.ts",
];

/** The source folders whose layers lint checks. Every file in them must belong to a layer. */
export const layers: Readonly<Record<string, Layers>> = {
  "packages/engine-api/src": engineApi,
  "packages/node/src": node,
  "packages/deploy/src": deploy,
  "packages/machines/src": machines,
  "apps/swarm-node/src": app,
  "packages/swarm-manager/src": manager,
};
