import type { IncomingHttpHeaders } from "node:http";
import { askEngine } from "../engine/ask-engine.ts";
import { API_VERSION, commonApiVersion } from "../http/api-version.ts";
import { type Exchange, json, type Reply } from "../http/exchange.ts";
import { rootWarnings, writeCluster } from "../objects/cluster.ts";
import { ENGINE_PING_TIMEOUT_MS } from "../limits.ts";
import {
  type EngineInfo,
  type EngineVersion,
  writeInfo,
  writeVersion,
  writeVersionWithEngine,
} from "../objects/system.ts";
import type { EnginePorts, LocalRaftStatus } from "../ports.ts";
import type { InfoJson, SwarmInfoJson } from "../types/swarm.ts";
import { controlOf } from "./control.ts";
import type { Router } from "./router.ts";

/** Ping, version and info, which clients request first. */
export function addSystemRoutes(router: Router): void {
  const pingEngine = createEnginePing();
  router.on("GET", "/_ping", (exchange) => ping(exchange, pingEngine));
  router.on("HEAD", "/_ping", (exchange) => ping(exchange, pingEngine));
  router.on("GET", "/version", version);
  router.on("GET", "/info", info);
}

/** Resolves to the headers of the Docker Engine's answer. Empty if the node has no Engine, or it has never answered. */
type EnginePing = (ports: EnginePorts) => Promise<IncomingHttpHeaders>;

/** If the Engine is slow, its last answer counts. Otherwise the client would use an API version that the Engine refuses. */
function createEnginePing(): EnginePing {
  let last: IncomingHttpHeaders = {};
  return async (ports) => {
    if (ports.engine?.() === undefined) return {};
    const answer = await askEngine(ports, { path: "/_ping", timeoutMs: ENGINE_PING_TIMEOUT_MS });
    if (answer !== undefined) last = answer.headers;
    return last;
  };
}

/** Clients use the returned API version for all later requests, to the swarm and to the Docker Engine. */
async function ping({ response, ports }: Exchange, pingEngine: EnginePing): Promise<Reply> {
  const { state } = ports.swarm.status();
  const role = ports.control() === undefined ? "worker" : "manager";
  const engine = await pingEngine(ports);
  response.setHeader("Api-Version", commonApiVersion(String(engine["api-version"] ?? API_VERSION)));
  response.setHeader("Builder-Version", engine["builder-version"] ?? "1");
  response.setHeader("Docker-Experimental", engine["docker-experimental"] ?? "false");
  response.setHeader("Cache-Control", "no-cache, no-store, must-revalidate");
  response.setHeader("Pragma", "no-cache");
  response.setHeader("Swarm", state === "active" ? `active/${role}` : state);
  return { type: "text", status: 200, text: "OK" };
}

async function version({ ports }: Exchange): Promise<Reply> {
  const system = ports.system.info();
  const engine = await askEngine(ports, { path: "/version" });
  return json(
    engine === undefined
      ? writeVersion(system)
      : writeVersionWithEngine(JSON.parse(engine.text) as EngineVersion, system),
  );
}

async function info({ ports }: Exchange): Promise<Reply> {
  const swarm = ports.swarm.status();
  const system = ports.system.info();
  const [facts, answer] = await Promise.all([
    swarmFacts(ports),
    askEngine(ports, { path: "/info" }),
  ]);
  const engine = answer && (JSON.parse(answer.text) as EngineInfo);
  const isSilent = answer === undefined && ports.engine?.() !== undefined;
  const warnings = [
    ...(isSilent ? ["WARNING: the container engine of this node does not answer"] : []),
    ...(engine?.Warnings ?? []),
    ...(facts.warnings ?? []),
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
      Error: swarm.state === "error" ? swarm.error : (facts.error ?? swarm.error),
      RemoteManagers:
        swarm.managers.length === 0
          ? null
          : swarm.managers.map(({ nodeId, address }) => ({ NodeID: nodeId, Addr: address })),
      ...(swarm.raft === undefined ? {} : { Raft: writeRaftStatus(swarm.raft) }),
      // Not part of Docker's API.
      LocalTasks: { Running: system.tasks.running, Stopped: system.tasks.stopped },
      ...facts.counts,
      ...(facts.warnings === null ? {} : { Warnings: facts.warnings }),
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

interface SwarmFacts {
  readonly counts: Pick<SwarmInfoJson, "Nodes" | "Managers" | "Cluster">;
  readonly warnings: readonly string[] | null;
  readonly error?: string;
}

const TWO_MANAGERS_WARNING =
  "WARNING: Running Swarm in a two-manager configuration. This configuration provides\n" +
  "         no fault tolerance, and poses a high risk to lose control over the cluster.\n" +
  "         Refer to https://docs.docker.com/engine/swarm/admin_guide/ to configure the\n" +
  "         Swarm for fault-tolerance.";

/** Without a quorum, `/info` still answers, with the error instead of the counts. */
async function swarmFacts(ports: EnginePorts): Promise<SwarmFacts> {
  const api = controlOf(ports);
  if (api === undefined || !ports.swarm.status().controlAvailable)
    return { counts: {}, warnings: null };
  try {
    const [cluster, { nodes, managers }] = await Promise.all([api.getCluster(), api.countNodes()]);
    const warnings = [
      ...(managers === 2 ? [TWO_MANAGERS_WARNING] : []),
      ...rootWarnings(cluster, ports.now()),
    ];
    return {
      counts: { Nodes: nodes, Managers: managers, Cluster: writeCluster(cluster) },
      warnings: warnings.length === 0 ? null : warnings,
    };
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    return { counts: {}, warnings: null, error: message };
  }
}
