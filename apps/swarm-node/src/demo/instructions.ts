import { existsSync, fstatSync } from "node:fs";
import { delimiter, join } from "node:path";
import type { LocalNode } from "@waggle/local-swarm";
import { swarmNodeCommand } from "../own-files.ts";
import { SAMPLE_SERVICE } from "./sample.ts";

const STDOUT = 1;
const READABLE_BY_OTHERS = 0o044;

/** How users reach a demo. */
export interface DemoAddresses {
  readonly socketPath: string;
  /** The published port of the sample service. */
  readonly url: string;
  /** Its route, and the file with the root of that certificate. */
  readonly routeUrl: string;
  readonly rootFile: string;
}

/** Examples for the user. Each line can be pasted unchanged into any shell and folder. */
export function instructions(
  { socketPath, url, routeUrl, rootFile }: DemoAddresses,
  leaderPid: number | undefined,
  dashboardLink: string | undefined,
): string {
  const docker = isOnPath("docker");
  const swarmNode = isOnPath("swarm-node") ? "swarm-node" : quoted(swarmNodeCommand());
  const program = docker ? "docker" : swarmNode;
  const socket = docker
    ? `DOCKER_HOST=${quoted(`unix://${socketPath}`)}`
    : `WAGGLE_SOCKET=${quoted(socketPath)}`;
  return [
    `All replicas are running, and answer in turn at ${url} and ${routeUrl}. Try this in another terminal:`,
    "",
    `    curl ${url}`,
    `    curl --cacert ${quoted(rootFile)} ${routeUrl}`,
    `    export ${socket}`,
    `    ${program} service scale ${SAMPLE_SERVICE}=5`,
    `    ${program} service ls`,
    "",
    ...(leaderPid === undefined
      ? []
      : [
          "Kill the leader. Another manager becomes the leader, and the URL stays:",
          "",
          `    kill -9 ${leaderPid}`,
          `    ${program} service scale ${SAMPLE_SERVICE}=3`,
          `    curl ${url}`,
          "",
        ]),
    "Press Ctrl-C here to stop everything.",
    "",
    dashboardLink === undefined
      ? `For the link to the dashboard, run: ${swarmNode} dashboard --socket ${quoted(socketPath)}`
      : `Dashboard: ${dashboardLink}`,
  ].join("\n");
}

/**
 * The link to the dashboard of the first manager. `undefined` if that does not answer, or if the output goes to a file
 * that other users can read: with the token, they could run commands as this user.
 */
export async function dashboardLink([manager]: readonly LocalNode[]): Promise<string | undefined> {
  const output = fstatSync(STDOUT);
  if (output.isFile() && (output.mode & READABLE_BY_OTHERS) !== 0) return undefined;
  return manager?.client.swarm.dashboardLink().catch(() => undefined);
}

export function isOnPath(program: string): boolean {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  return folders.some((folder) => existsSync(join(folder, program)));
}

function quoted(text: string): string {
  return /^[\w./:@%+=-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
