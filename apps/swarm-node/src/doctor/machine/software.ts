import { existsSync } from "node:fs";
import { codeOf } from "../../errors.ts";
import { VERSION } from "../../version.ts";
import type { Finding } from "@waggle/node/host";
import { askSocket, type SocketAnswer } from "./subject.ts";
import { reportOn } from "./report.ts";

/** Docker Engine 20.10. */
const ENGINE_API_MINOR_MIN = 41;
const engine = reportOn("engine", "Docker Engine");

/** A node with a Docker Engine answers with the Engine's version, and lists its own as a component. */
function ownComponent({ version }: SocketAnswer): string | undefined {
  return version.Components?.find(({ Name: name }) => name === "Waggle")?.Version;
}

export function checkVersions(running: SocketAnswer | undefined): Finding {
  const { ok, warning } = reportOn("versions");
  const ofNode = running && (ownComponent(running) ?? running.version.Version);
  if (ofNode === undefined || ofNode === VERSION)
    return ok(`swarm-node ${VERSION} on Node.js ${process.versions.node}`);
  const message = `this command has ${VERSION}, but the running node has ${ofNode}`;
  return warning(message, "systemctl restart swarm-node");
}

/** The Docker Engine to check. */
export interface EngineChoice {
  /** `undefined`: there is none. */
  readonly socket: string | undefined;
  /** Whether the user has chosen. Otherwise the Engine of the running node counts. */
  readonly isGiven: boolean;
}

export async function checkEngine(
  { socket, isGiven }: EngineChoice,
  running: SocketAnswer | undefined,
): Promise<Finding> {
  if (!isGiven && running !== undefined && ownComponent(running) !== undefined)
    return judgeVersion(running);
  if (socket === undefined)
    return engine.ok("none, so this node runs only tasks with the image `process`");
  const answer = await askSocket(socket);
  if (answer instanceof Error) {
    const isForbidden = existsSync(socket) && codeOf(answer) === "EACCES";
    const fix = isForbidden
      ? "sudo usermod --append --groups docker $USER"
      : "systemctl restart docker";
    return engine.fault(`no answer at ${socket} (${answer.message})`, fix);
  }
  if (!["", "inactive"].includes(answer.swarm.LocalNodeState)) {
    const message = "it is in Docker's own swarm mode, which uses the same ports";
    return engine.fault(message, `docker -H unix://${socket} swarm leave`);
  }
  return judgeVersion(answer);
}

function judgeVersion({ version: { Version: version, ApiVersion: api } }: SocketAnswer): Finding {
  if (Number(api.split(".")[1]) >= ENGINE_API_MINOR_MIN) return engine.ok(`version ${version}`);
  return engine.fault(`version ${version} is too old`, "install 20.10 or later");
}
