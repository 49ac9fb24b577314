/**
 * The layers of one source folder, from the lowest. A layer is a file or folder, or a list of them
 * that do not import each other. Each may import only the layers before it. docs/ARCHITECTURE.md
 * and docs/development/INTERNALS.md describe their contents.
 */
export type Layers = readonly (string | readonly string[])[];

/** The layers of `@waggle/node` that work on any platform. */
export const nodeLayers: Layers = [
  "migrations/unchecked-identity.ts",
  "base",
  "peer/network/protocols.ts",
  ["migrations/shared-keys.ts", "migrations/log-upgrade.ts", "migrations/add-checksum.ts"],
  "peer",
  "task-networks",
  "protocols",
  "member-files.ts",
  ["manager", "worker"],
  "migrations/encrypt-log.ts",
  "membership",
];

const node: Layers = [
  ...nodeLayers,
  "system",
  "engine",
  "metrics",
  ["backups", "launch.ts"],
  "node.ts",
  "internal-maintenance.ts",
  ["internal.ts", "internal-backups.ts"],
  "internal-host.ts",
  "index.ts",
  "testing",
];

const app: Layers = [
  ["errors.ts", "limits.ts", "logger.ts", "prepare-node.ts", "version.ts"],
  ["bucket-files.ts", "io", "loader", "own-files.ts", "processes", "reach"],
  "bucket.ts",
  ["backup.ts", "deploy", "doctor", "remote", "systemd"],
  "offsite",
  ["demo", "machine"],
  "cli",
  ["main.ts", "relay-main.ts", "fallback-dns-main.ts"],
];

const deploy: Layers = [
  ["absence.ts", "deploy-client.ts", "errors.ts", "events.ts", "limits.ts"],
  ["options.ts", "source-failure.ts"],
  "hazards.ts",
  "deployment.ts",
  ["blank-variables.ts", "git.ts", "task-output.ts"],
  ["artifacts", "commit-order.ts", "follow.ts", "git-files.ts", "revision-source.ts"],
  ["bundles.ts", "ignored-override.ts", "images"],
  "secret-files",
  ["ship.ts", "volumes", "volumes-from.ts"],
  "apply.ts",
  "deploy-project.ts",
  "ship-service.ts",
  ["index.ts", "internal.ts"],
];

const machines: Layers = [
  ["errors.ts", "limits.ts", "setup-messages.ts"],
  "session.ts",
  "install",
  "swarm",
  "supported-releases.ts",
  ["encryption.ts", "firewall", "hold.ts", "rollout.ts"],
  ["add.ts", "list.ts", "remove.ts", "update.ts"],
  "rollback.ts",
  "index.ts",
];

const manager: Layers = [
  "setting-names.ts",
  ["limits.ts", "logger.ts", "errors.ts", "internal", "addressing"],
  ["clock.ts", "requests.ts", "require.ts"],
  ["ports", "steady-clock.ts"],
  "rules",
  "planner",
  "loop",
  "authority/secured-cluster.ts",
  "migrations/shared-secret.ts",
  "authority",
  "dispatcher",
  "liveness",
  "control",
  ["membership", "explain"],
  "features/users",
  ["features/schedules", "features/https", "features/volumes", "features/encryption"],
  ["features/artifacts", "features/backups", "features/routes", "features/variables"],
  "features/stacks",
  ["features/one-offs", "features/alerts", "features/ingress", "features/offsite"],
  "features/status",
  "features/index.ts",
  ["api", "recovery"],
  "manager",
  "internal.ts",
  "index.ts",
];

const engineApi: Layers = [
  "limits.ts",
  "errors.ts",
  ["filters.ts", "json", "access"],
  "history",
  "ports.ts",
  "http",
  ["objects", "control"],
  "engine",
  "lookups",
  ["events", "logs"],
  ["exec", "server"],
  "handlers",
  ["engine-api.ts", "internal.ts"],
  "index.ts",
];

const agent: Layers = [
  ["artifacts.ts", "clock.ts", "events.ts", "executor.ts", "limits.ts"],
  ["agent-interface.ts", "describe-node.ts", "errors.ts", "task-networks.ts"],
  ["base", "system"],
  "migrations",
  ["execution", "files", "ports"],
  ["bundles", "disks", "logs"],
  ["docker", "process", "isolation", "dependencies", "session"],
  ["options.ts", "space", "worker"],
  ["contact-policy.ts", "executor-set.ts"],
  "agent.ts",
  ["index.ts", "internal.ts", "internal-abandoned.ts"],
];

const dockerExecutor: Layers = [
  ["labels.ts", "limits.ts", "options.ts"],
  ["engine", "files"],
  ["images", "networks", "pauses", "processes", "socket", "subpaths"],
  ["confined-engine.ts", "engine-disks.ts", "logs"],
  "dependencies.ts",
  ["access", "conditions.ts", "volumes"],
  ["copies", "data"],
  ["container", "volume-access.ts"],
  "attachments",
  "executor.ts",
  "abandoned.ts",
  "index.ts",
];

const processExecutor: Layers = [
  ["environment.ts", "identity.ts", "invocation.ts", "limits.ts", "options.ts"],
  ["logs", "output-watch.ts", "paths.ts", "shell.ts", "task-files.ts", "usage.ts"],
  ["command.ts", "exit.ts", "groups", "process-state.ts"],
  ["folder-watch.ts", "kernel-settings.ts", "launch.ts", "network", "user.ts"],
  "own-users.ts",
  ["access", "bundle.ts", "health", "mounts"],
  ["controller.ts", "discard.ts"],
  ["abandoned.ts", "executor.ts"],
  "index.ts",
];

const state: Layers = [
  ["helpers", "migrations"],
  "core",
  ["object-store", "swarm"],
  ["calls.ts", "internal.ts", "schema.ts"],
  "index.ts",
];

const swarmState: Layers = [
  ["limits.ts", "ports/task-access.ts"],
  ["objects", "tar"],
  "defaults.ts",
  ["session", "task-reason.ts", "templates"],
  "mounts",
  "store/tables",
  ["ports", "store"],
  "work",
];

const swarmStore: Layers = [
  "tables",
  "store.ts",
  ["codec", "speculative-state.ts", "lookups.ts", "subnet-lookups.ts", "view.ts"],
  ["errors.ts", "local-proposer.ts", "options.ts"],
  ["entry-changes.ts", "transaction.ts"],
  ["fork.ts", "pipeline.ts"],
  "create-store.ts",
];

const raftReplica: Layers = [
  "base",
  ["apply", "log", "reads"],
  ["monitors", "proposals", "snapshots"],
  "commits",
  "inbox.ts",
  "replica.ts",
  "calls",
  "membership",
];

const relay: Layers = [
  ["errors.ts", "http-types.ts", "limits.ts", "memory.ts"],
  ["types.ts", "watchdog.ts"],
  ["model.ts", "relay.ts"],
  "forward",
  "http",
  "check-values.ts",
  "options.ts",
  "tuning.ts",
  "control",
  "server",
  ["index.ts", "internal.ts"],
];

const relayHttp: Layers = [
  [
    "local-responses.ts",
    "capacity.ts",
    "fields.ts",
    "route-counters.ts",
    "fair-share.ts",
    "response-tallies.ts",
    "ticks.ts",
    "without-prefix.ts",
  ],
  ["caching.ts", "failure-log.ts"],
  "fixed-headers.ts",
  "clients",
  "targets",
  "routing",
  "http-proxy.ts",
];

/**
 * The source folders whose layers lint checks. Every file in them must belong to a layer. A layer
 * may have layers of its own, and its files then follow both lists.
 */
export const layers: Readonly<Record<string, Layers>> = {
  "packages/engine-api/src": engineApi,
  "packages/node/src": node,
  "packages/deploy/src": deploy,
  "packages/machines/src": machines,
  "apps/swarm-node/src": app,
  "packages/swarm-manager/src": manager,
  "packages/swarm-agent/src": agent,
  "packages/swarm-agent/src/docker": dockerExecutor,
  "packages/swarm-agent/src/process": processExecutor,
  "packages/swarm-state/src": state,
  "packages/swarm-state/src/swarm": swarmState,
  "packages/swarm-state/src/swarm/store": swarmStore,
  "packages/raft/src/replica": raftReplica,
  "packages/relay/src": relay,
  "packages/relay/src/http": relayHttp,
};
