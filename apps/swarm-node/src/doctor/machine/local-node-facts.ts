import { createClient, type InfoJson, type VersionJson } from "@waggle/client";
import { type Finding, systemDisk } from "@waggle/node/internal";
import { codeOf, messageOf } from "../../errors.ts";
import { DOCTOR_ANSWER_MS, type Identity, readIdentity } from "@waggle/node/internal/maintenance";
import { DATA_PATH_PORT } from "./docker-swarm.ts";
import { reportOn } from "./report.ts";

const AS_ROOT = "sudo swarm-node doctor";

/** The version and system information of a node or a Docker Engine. */
export interface SocketInfo {
  readonly version: VersionJson;
  readonly swarm: InfoJson["Swarm"];
}

/** The node of this machine, as its data directory and its socket describe it. */
export interface LocalNodeFacts {
  /** `undefined` if the node does not answer. */
  readonly running: SocketInfo | undefined;
  /** `undefined` outside of a swarm, with autolock, or if the file cannot be read. */
  readonly identity: Identity | undefined;
  readonly isManager: boolean;
  /** As `host:port`. `undefined` outside of a swarm. */
  readonly address: string | undefined;
  /** Addresses of the other managers. */
  readonly managers: readonly string[];
  readonly findings: readonly Finding[];
}

/** Queries the Engine API at a Unix socket. Returns the error if there is no response in time. */
export async function querySocket(path: string): Promise<SocketInfo | Error> {
  const client = createClient({ socketPath: path, timeoutMs: DOCTOR_ANSWER_MS });
  try {
    const [version, info] = await Promise.all([client.version(), client.info()]);
    // Any program may listen there.
    const { Swarm: swarm } = info as Partial<InfoJson>;
    return swarm === undefined ? new Error("it does not serve Docker's API") : { version, swarm };
  } catch (error) {
    return error instanceof Error && error.cause instanceof Error
      ? error.cause
      : new Error(messageOf(error));
  } finally {
    client.close();
  }
}

/**
 * The node's own version. A node with a Docker Engine reports the Engine's version, and lists its
 * own as a component.
 */
export function ownComponent({ version }: SocketInfo): string | undefined {
  return version.Components?.find(({ Name: name }) => name === "Waggle")?.Version;
}

/**
 * Returns Docker Swarm's VXLAN port, if the response is from an Engine in a Docker Swarm. Ignores a
 * response from a Waggle node, which may have taken over the Engine's socket.
 */
export function dockerSwarmPortOf(answer: SocketInfo | Error): number | undefined {
  if (answer instanceof Error || ownComponent(answer) !== undefined) return undefined;
  const { LocalNodeState: state, Cluster: cluster } = answer.swarm;
  // Only its managers report the port.
  return ["", "inactive"].includes(state) ? undefined : (cluster?.DataPathPort ?? DATA_PATH_PORT);
}

export async function readLocalNodeFacts(
  dataDirectory: string,
  socketPath: string,
): Promise<LocalNodeFacts> {
  const answer = await querySocket(socketPath);
  const running = answer instanceof Error ? undefined : answer;
  const findings: Finding[] = [];
  const stored = await readIdentity(systemDisk, dataDirectory).catch((error: unknown) => {
    findings.push(unreadable(error));
    return undefined;
  });
  const identity = stored === undefined || "locked" in stored ? undefined : stored;
  const known = running?.swarm.RemoteManagers ?? [];
  const managers =
    known.length > 0
      ? known.map(({ NodeID: nodeId, Addr: address }) => ({ nodeId, address }))
      : (identity?.managers ?? []);
  const ownId = stored?.nodeId ?? running?.swarm.NodeID;
  return {
    running,
    identity,
    isManager: stored !== undefined && ("locked" in stored || stored.manager !== undefined),
    address: stored?.advertiseAddress,
    managers: managers.filter(({ nodeId }) => nodeId !== ownId).map(({ address }) => address),
    findings: [nodeFinding(answer, socketPath, stored !== undefined), ...findings],
  };
}

function unreadable(error: unknown): Finding {
  const { warning, fault } = reportOn("identity");
  if (error instanceof Error && codeOf(error.cause) === "EACCES") {
    return warning("this user may not read it, so some checks are left out", AS_ROOT);
  }
  return fault(messageOf(error).replace(/\.$/, ""));
}

function nodeFinding(answer: SocketInfo | Error, socketPath: string, isMember: boolean): Finding {
  const { ok, warning, fault } = reportOn("node");
  if (answer instanceof Error) {
    const message = `no answer at ${socketPath} (${answer.message})`;
    if (codeOf(answer) === "EACCES") return warning(message, AS_ROOT);
    return (isMember ? fault : warning)(message, "swarm-node run, or systemctl restart swarm-node");
  }
  const { LocalNodeState: state, ControlAvailable: isManager, Error: error } = answer.swarm;
  if (state === "locked") return fault("it is locked", "swarm-node unlock");
  if (error !== "") return fault(error.replace(/\.$/, ""));
  const role = isManager ? "as a manager" : "as a worker";
  return ok(`runs ${state === "inactive" ? "outside of a swarm" : role}`);
}
