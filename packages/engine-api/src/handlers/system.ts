import type { IncomingHttpHeaders } from "node:http";
import type { InfoJson, SwarmInfoJson } from "@waggle/client";
import { queryEngine, queryEngineJson } from "../engine/query-engine.ts";
import { messageOf } from "../errors.ts";
import { API_VERSION, commonApiVersion } from "../http/api-version.ts";
import { type Exchange, type Handler, json, type Reply } from "../http/exchange.ts";
import { toOptionalTime } from "../json/times.ts";
import { ENGINE_PING_TIMEOUT_MS } from "../limits.ts";
import { rootWarnings, writeCluster } from "../objects/cluster.ts";
import {
  type EngineInfo,
  type EngineVersion,
  writeInfo,
  writeVersion,
  writeVersionWithEngine,
} from "../objects/system.ts";
import type { EnginePorts, LocalRaftStatus } from "../ports.ts";
import type { Router } from "../server/router.ts";

/** Ping, version and info, which clients request first. */
export function addSystemHandlers(router: Router): void {
  const ping = createPing();
  router.on("GET", "/_ping", "read", ping);
  router.on("HEAD", "/_ping", "read", ping);
  router.on("GET", "/version", "read", version);
  router.on("GET", "/info", "read", info);
}

/**
 * Clients use the returned API version for all later requests, to the swarm and to the Docker
 * Engine.
 */
function createPing(): Handler {
  // If the Engine is slow, its last response counts. Otherwise the client would use an API version
  // that the Engine refuses.
  let last: IncomingHttpHeaders = {};
  return async ({ response, ports }) => {
    const { state } = ports.swarm.status();
    const role = ports.control() === undefined ? "worker" : "manager";
    const answer = await queryEngine(ports, { path: "/_ping", timeoutMs: ENGINE_PING_TIMEOUT_MS });
    last = answer?.headers ?? last;
    const engine = ports.engine?.() === undefined ? {} : last;
    response.setHeader(
      "Api-Version",
      commonApiVersion(String(engine["api-version"] ?? API_VERSION)),
    );
    response.setHeader("Builder-Version", engine["builder-version"] ?? "1");
    response.setHeader("Docker-Experimental", engine["docker-experimental"] ?? "false");
    response.setHeader("Cache-Control", "no-cache, no-store, must-revalidate");
    response.setHeader("Pragma", "no-cache");
    response.setHeader("Swarm", state === "active" ? `active/${role}` : state);
    return { type: "text", status: 200, text: "OK" };
  };
}

async function version({ ports }: Exchange): Promise<Reply> {
  const system = ports.system.info();
  const engine = await queryEngineJson<EngineVersion>(ports, "/version");
  return json(engine === undefined ? writeVersion(system) : writeVersionWithEngine(engine, system));
}

async function info({ ports }: Exchange): Promise<Reply> {
  const swarm = ports.swarm.status();
  const system = ports.system.info();
  const [facts, engine] = await Promise.all([
    fetchSwarmInfo(ports),
    queryEngineJson<EngineInfo>(ports, "/info"),
  ]);
  const isSilent = engine === undefined && ports.engine?.() !== undefined;
  const aloneSince = toOptionalTime(swarm.aloneSinceMs);
  const warnings = [
    ...(aloneSince === undefined ? [] : [isolationWarning(aloneSince)]),
    ...(isSilent ? ["WARNING: the container engine of this node does not answer"] : []),
    ...(engine?.Warnings ?? []),
    ...(facts.Warnings ?? []),
  ];
  return json({
    ID: swarm.nodeId,
    ...(engine ?? writeInfo(system, ports.now())),
    Swarm: {
      NodeID: swarm.nodeId,
      NodeAddr: swarm.nodeAddress,
      LocalNodeState: swarm.state,
      // As in Docker, also true for a manager without a leader. `Error` then says so.
      ControlAvailable: ports.control() !== undefined,
      Error: swarm.error,
      ErrorReason: swarm.errorReason,
      RemoteManagers:
        swarm.managers.length === 0
          ? null
          : swarm.managers.map(({ nodeId, address }) => ({ NodeID: nodeId, Addr: address })),
      ...(swarm.raft === undefined ? {} : { Raft: writeRaftStatus(swarm.raft) }),
      // Not part of Docker's API.
      ...(aloneSince === undefined ? {} : { AloneSince: aloneSince }),
      LocalTasks: { Running: system.tasks.running, Stopped: system.tasks.stopped },
      ...facts,
    },
    Warnings: warnings.length === 0 ? null : warnings,
  } satisfies InfoJson);
}

/** Not part of Docker's API. The docker command ignores it. */
function writeRaftStatus(raft: LocalRaftStatus): NonNullable<SwarmInfoJson["Raft"]> {
  return {
    Role: raft.role,
    Term: raft.term,
    Voters: raft.voters,
    Learners: raft.learners,
    PreVote: raft.preVote,
    CheckQuorum: raft.checkQuorum,
    ElectionTimeoutMs: raft.electionTimeoutMs,
    HeartbeatMs: raft.heartbeatMs,
  };
}

/**
 * Reports the node's isolation as a warning, because the docker command does not print unknown
 * fields.
 */
function isolationWarning(since: string): string {
  return (
    `WARNING: This node is alone: it has reached no manager with a quorum since ${since.replace(/\.\d+/, "")}.\n` +
    "         Its tasks continue. To list them, run `swarm-node node ps`."
  );
}

const TWO_MANAGERS_WARNING =
  "WARNING: Running Swarm in a two-manager configuration. This configuration provides\n" +
  "         no fault tolerance, and poses a high risk to lose control over the cluster.\n" +
  "         Refer to https://docs.docker.com/engine/swarm/admin_guide/ to configure the\n" +
  "         Swarm for fault-tolerance.";

/**
 * Fetches the swarm-wide fields of `/info`. Never rejects, so that `/info` also responds without a
 * quorum.
 */
async function fetchSwarmInfo(ports: EnginePorts): Promise<Partial<SwarmInfoJson>> {
  const api = ports.control();
  if (api === undefined || !ports.swarm.status().controlAvailable) return {};
  try {
    const [cluster, { nodes, managers }] = await Promise.all([api.getCluster(), api.countNodes()]);
    const warnings = [
      ...(managers === 2 ? [TWO_MANAGERS_WARNING] : []),
      ...rootWarnings(cluster, ports.now()),
    ];
    const counts = { Nodes: nodes, Managers: managers, Cluster: writeCluster(cluster) };
    return warnings.length === 0 ? counts : { ...counts, Warnings: warnings };
  } catch (error) {
    return ports.swarm.status().state === "error" ? {} : { Error: messageOf(error) };
  }
}
