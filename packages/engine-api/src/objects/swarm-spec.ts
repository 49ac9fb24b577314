import type { SwarmSpecJson } from "@waggle/client";
import type { CertificateAndKey } from "@waggle/swarm-manager";
import type { ClusterSpec } from "@waggle/swarm-state";
import {
  DEFAULT_NODE_CERTIFICATE_MS,
  DEFAULT_NODE_DOWN_MS,
  DEFAULT_NODE_RESTART_MS,
  DEFAULT_TASK_HISTORY_LIMIT,
} from "@waggle/swarm-state/internal";
import { EngineApiError } from "../errors.ts";
import { field, record, alwaysWritten } from "../json/record.ts";
import {
  count,
  duration,
  flag,
  integer,
  invalid,
  nullable,
  zeroAsAbsent,
  text,
  textMap,
  texts,
  enumeration,
  wrapped,
} from "../json/values.ts";

/**
 * Converts Docker's `HeartbeatPeriod` to the time after which a node counts as down. Waggle has no
 * such period. With this factor, Docker's default of 5 s maps to Waggle's default.
 */
const DOWN_AFTER_HEARTBEATS = 0.5;
const FIXED_TICKS = "the timeouts of Raft are fixed";

const orchestration = wrapped(
  "OrchestrationConfig",
  alwaysWritten("TaskHistoryRetentionLimit", nullable(integer)),
);

const raftConfig = record("RaftConfig", {
  fields: {
    snapshotInterval: alwaysWritten("SnapshotInterval", zeroAsAbsent(count)),
    trailingEntries: alwaysWritten("LogEntriesForSlowFollowers", nullable(count)),
  },
  settled: {
    KeepOldSnapshots: { values: [0], shows: 0, reason: "only the newest snapshot is kept" },
    ElectionTick: { values: [0, 10], shows: 10, reason: FIXED_TICKS },
    HeartbeatTick: { values: [0, 1], shows: 1, reason: FIXED_TICKS },
  },
});

const dispatcherConfig = record("DispatcherConfig", {
  fields: {
    heartbeatMs: field("HeartbeatPeriod", duration),
    // Not in Docker's API. Its clients leave it out, which keeps the value.
    restartMs: field("RestartPeriod", duration),
  },
});

const caConfig = record("CAConfig", {
  fields: {
    expiryMs: field("NodeCertExpiry", duration),
    forceRotate: field("ForceRotate", count),
    certificate: field("SigningCACert", text),
    key: field("SigningCAKey", text),
  },
  refused: {
    ExternalCAs: "managers sign; give them a root with --ca-cert, --ca-key",
  },
});

const taskDefaults = record<object>("TaskDefaults", {
  fields: {},
  refused: { LogDriver: "services name their log driver themselves" },
});

const trustedProxies = record("TrustedProxies", {
  fields: {
    subnets: alwaysWritten("Subnets", texts),
    mode: alwaysWritten(
      "ProxyProtocol",
      enumeration(invalid("mode of the PROXY protocol"), ["off", "optional", "required"], "off"),
    ),
  },
});

/** The settings of a swarm with Docker's structure. */
const swarmFields = record("SwarmSpec", {
  fields: {
    name: field("Name", text),
    labels: alwaysWritten("Labels", textMap),
    historyLimit: alwaysWritten("Orchestration", orchestration),
    raft: alwaysWritten("Raft", raftConfig),
    dispatcher: alwaysWritten("Dispatcher", dispatcherConfig),
    certificates: alwaysWritten("CAConfig", caConfig),
    taskDefaults: alwaysWritten("TaskDefaults", taskDefaults),
    // This field and the next three are not part of Docker's API.
    encryptNetworks: alwaysWritten("EncryptNetworks", nullable(flag)),
    pinVolumes: field("PinVolumes", nullable(flag)),
    expectBackupMs: field("ExpectBackup", nullable(duration)),
    proxies: field("TrustedProxies", nullable(trustedProxies)),
    autolock: alwaysWritten(
      "EncryptionConfig",
      wrapped("EncryptionConfig", alwaysWritten("AutoLockManagers", flag)),
    ),
  },
});

/**
 * Parses the settings of a swarm. Absent values are taken from `before`, except for the history
 * limit and autolock, which return to their defaults.
 * @throws EngineApiError 400, 501
 */
export function readSwarmSpec(json: unknown, before: ClusterSpec): ClusterSpec {
  const fields = swarmFields.read(json, "");
  const { name, labels, historyLimit, raft, dispatcher, certificates, autolock } = fields;
  if (name !== "" && name !== "default") {
    throw new EngineApiError(400, 'swarm spec must be named "default"');
  }
  const nodeCertificateMs =
    certificates.expiryMs || (before.nodeCertificateMs ?? DEFAULT_NODE_CERTIFICATE_MS);
  const forceRotate = certificates.forceRotate || before.forceRotate;
  const nodeDownMs =
    Math.ceil(dispatcher.heartbeatMs * DOWN_AFTER_HEARTBEATS) ||
    (before.nodeDownMs ?? DEFAULT_NODE_DOWN_MS);
  const nodeRestartMs = dispatcher.restartMs || (before.nodeRestartMs ?? DEFAULT_NODE_RESTART_MS);
  const encryptNetworks = fields.encryptNetworks ?? before.encryptNetworks;
  const expectBackupMs = fields.expectBackupMs ?? before.expectBackupMs ?? 0;
  if (expectBackupMs < 0) throw new EngineApiError(400, "ExpectBackup must not be negative");
  return {
    name: "default",
    labels,
    taskHistoryLimit: historyLimit ?? DEFAULT_TASK_HISTORY_LIMIT,
    raftSnapshotIntervalEntries: raft.snapshotInterval ?? before.raftSnapshotIntervalEntries,
    raftTrailingEntries: raft.trailingEntries ?? before.raftTrailingEntries,
    // A field that has its default is not stored.
    ...(nodeCertificateMs === DEFAULT_NODE_CERTIFICATE_MS ? {} : { nodeCertificateMs }),
    ...(forceRotate === undefined ? {} : { forceRotate }),
    ...(autolock ? { autolock: true } : {}),
    ...(encryptNetworks !== undefined && { encryptNetworks }),
    ...(nodeDownMs === DEFAULT_NODE_DOWN_MS ? {} : { nodeDownMs }),
    ...(nodeRestartMs === DEFAULT_NODE_RESTART_MS ? {} : { nodeRestartMs }),
    ...((fields.pinVolumes ?? before.pinVolumes) === true ? { pinVolumes: true } : {}),
    ...(expectBackupMs > 0 && { expectBackupMs }),
    ...proxiesOf(fields.proxies, before),
  };
}

function proxiesOf(
  given: ReturnType<typeof trustedProxies.read> | undefined,
  { trustedProxies: before }: ClusterSpec,
): Pick<ClusterSpec, "trustedProxies"> {
  if (given === undefined) return before === undefined ? {} : { trustedProxies: before };
  const { subnets, mode } = given;
  if (subnets.length === 0) return {};
  return { trustedProxies: { subnets, ...(mode !== "off" && { proxyProtocol: mode }) } };
}

/**
 * Returns the custom root certificate and key from a swarm spec, if it has them. The spec in
 * responses never includes them.
 *
 * @throws EngineApiError 400
 */
export function readCustomRoot(json: unknown): CertificateAndKey | undefined {
  const { certificate, key } = swarmFields.read(json, "").certificates;
  if (certificate === "" && key === "") return undefined;
  if (certificate !== "" && key !== "") return { certificate, key };
  throw new EngineApiError(
    400,
    "a root needs both its certificate and its key: use --ca-cert and --ca-key. Nothing changed",
  );
}

export function writeSwarmSpec(spec: ClusterSpec): SwarmSpecJson {
  return swarmFields.write(
    {
      name: spec.name,
      labels: spec.labels,
      historyLimit: spec.taskHistoryLimit,
      raft: {
        snapshotInterval: spec.raftSnapshotIntervalEntries,
        trailingEntries: spec.raftTrailingEntries,
      },
      dispatcher: {
        heartbeatMs: (spec.nodeDownMs ?? DEFAULT_NODE_DOWN_MS) / DOWN_AFTER_HEARTBEATS,
        restartMs: spec.nodeRestartMs ?? 0,
      },
      certificates: {
        expiryMs: spec.nodeCertificateMs ?? DEFAULT_NODE_CERTIFICATE_MS,
        forceRotate: spec.forceRotate ?? 0,
        certificate: "",
        key: "",
      },
      taskDefaults: {},
      encryptNetworks: spec.encryptNetworks,
      pinVolumes: spec.pinVolumes,
      expectBackupMs: spec.expectBackupMs,
      proxies: spec.trustedProxies && {
        subnets: spec.trustedProxies.subnets,
        mode: spec.trustedProxies.proxyProtocol ?? "off",
      },
      autolock: spec.autolock ?? false,
    },
    { insertDefaults: false },
  ) as SwarmSpecJson;
}
