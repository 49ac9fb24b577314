import { existsSync } from "node:fs";
import { type Finding, isMissingProgram } from "@waggle/node/internal";
import { runProgram } from "@waggle/node/internal/maintenance";
import { codeOf, messageOf } from "../../errors.ts";
import { DATA_PATH_PORT, LISTEN_BESIDE_DOCKER } from "./docker-swarm.ts";
import { reportOn } from "./report.ts";
import {
  querySocket,
  dockerSwarmPortOf,
  ownComponent,
  type SocketInfo,
  type LocalNodeFacts,
} from "./local-node-facts.ts";

/** The oldest supported minor API version: that of Docker Engine 20.10. */
const ENGINE_API_MINOR_MIN = 41;
const engine = reportOn("engine", "Docker Engine");

/** The Docker Engine to check. */
export interface EngineChoice {
  /** `undefined`: there is none. */
  readonly socket: string | undefined;
  /** Whether the user chose the Engine. Otherwise the running node's Engine is checked. */
  readonly isGiven: boolean;
}

export async function checkEngine(
  { socket, isGiven }: EngineChoice,
  running: SocketInfo | undefined,
): Promise<Finding> {
  if (!isGiven && running !== undefined && ownComponent(running) !== undefined) {
    return judgeVersion(running);
  }
  if (socket === undefined) {
    return engine.ok("none, so this node runs only tasks with the image `process`");
  }
  const answer = await querySocket(socket);
  if (answer instanceof Error) {
    const isForbidden = existsSync(socket) && codeOf(answer) === "EACCES";
    const fix = isForbidden
      ? "sudo usermod --append --groups docker $USER"
      : "systemctl restart docker";
    return engine.fault(`no answer at ${socket} (${answer.message})`, fix);
  }
  return judgeVersion(answer);
}

function judgeVersion({ version: { Version: version, ApiVersion: api } }: SocketInfo): Finding {
  if (Number(api.split(".")[1]) >= ENGINE_API_MINOR_MIN) return engine.ok(`version ${version}`);
  return engine.fault(`version ${version} is too old`, "install 20.10 or later");
}

/**
 * Checks for conflicts with Docker Swarm. The Engine may be in one, if the two swarms use different
 * ports.
 */
export async function checkDockerSwarm(
  { socket }: EngineChoice,
  { identity }: Pick<LocalNodeFacts, "identity">,
): Promise<Finding[]> {
  const port = socket === undefined ? undefined : dockerSwarmPortOf(await querySocket(socket));
  if (port === undefined) return [];
  const { ok, fault } = reportOn("docker-swarm", "Docker Swarm");
  if (identity === undefined) {
    return [ok(`runs here too. Use other ports, such as --listen-addr ${LISTEN_BESIDE_DOCKER}`)];
  }
  if (port !== (identity.trust?.dataPathPort ?? DATA_PATH_PORT)) {
    return [ok("runs here too, with other ports")];
  }
  const fix = `docker -H unix://${socket} swarm leave, or create this swarm again with another --data-path-port`;
  return [fault(`runs here too, and both swarms use UDP port ${port} for their networks`, fix)];
}

/** The programs of overlay networks, and the Debian package of each. */
const PACKAGES = {
  ip: "iproute2",
  bridge: "iproute2",
  nft: "nftables",
  iptables: "iptables",
  conntrack: "conntrack",
};

/** Finds missing programs that a node needs when it runs as root on Linux. */
export async function checkPrograms(run: typeof runProgram = runProgram): Promise<Finding[]> {
  const missing: [program: string, debianPackage: string][] = [];
  const { warning } = reportOn("programs");
  const failed: Finding[] = [];
  for (const [program, debianPackage] of Object.entries(PACKAGES)) {
    try {
      await run(program, ["-V"]);
    } catch (error) {
      const message = `the version of ${program} could not be read (${messageOf(error)})`;
      if (isMissingProgram(error)) missing.push([program, debianPackage]);
      else failed.push(warning(message, `apt-get install --reinstall ${debianPackage}`));
    }
  }
  if (missing.length === 0) return failed;
  const names = missing.map(([program]) => program).join(", ");
  const packages = new Set(missing.map(([, debianPackage]) => debianPackage));
  const message =
    names === "conntrack"
      ? "the program conntrack is missing, so UDP clients stay with stopped tasks"
      : `overlay networks and published ports need these missing programs: ${names}`;
  return [warning(message, `apt-get install ${[...packages].join(" ")}`), ...failed];
}
