import { existsSync, fstatSync } from "node:fs";
import { delimiter, join } from "node:path";
import type { LocalNode } from "@waggle/local-swarm";
import { swarmNodeCommand } from "../own-files.ts";
import { SAMPLE_SERVICE } from "./sample.ts";
import { findBusyWorker, findLeader, type SwarmSnapshot } from "./snapshot.ts";

const STDOUT = 1;
const READABLE_BY_OTHERS = 0o044;

/** How users reach a demo. */
export interface DemoAddresses {
  readonly socketPath: string;
  /** The published port of the sample service. */
  readonly url: string;
  /** The HTTPS route of the sample, and the file with the CA certificate that verifies it. */
  readonly routeUrl: string;
  readonly rootFile: string;
}

/** Returns commands for the user to try. Each can be pasted unchanged into any shell and folder. */
export function instructions(
  { socketPath, url, routeUrl, rootFile }: DemoAddresses,
  snapshot: SwarmSnapshot,
  { link, isTerminal }: { readonly link: string | undefined; readonly isTerminal: boolean },
): string {
  const program = isOnPath("swarm-node") ? "swarm-node" : quoted(swarmNodeCommand());
  // Scripts read the socket from this line.
  const dockerHost = `    export DOCKER_HOST=${quoted(`unix://${socketPath}`)}`;
  return [
    "",
    "All replicas are running. The managers replicate the state with Raft, and all",
    "nodes detect failures with gossip. Try this in another terminal:",
    "",
    `    curl ${url}`,
    `    curl --cacert ${quoted(rootFile)} ${routeUrl}`,
    `    export WAGGLE_SOCKET=${quoted(socketPath)}`,
    ...(!isTerminal && isOnPath("docker") ? [dockerHost] : []),
    `    ${program} service scale ${SAMPLE_SERVICE}=5`,
    "",
    // A terminal shows these below its table, where they stay up to date.
    ...(isTerminal
      ? []
      : killSuggestions(snapshot).flatMap(({ title, command }) => [title, `    ${command}`, ""])),
    "Press Ctrl-C here to stop everything.",
    link === undefined
      ? `For the link to the dashboard, run: ${program} dashboard --socket ${quoted(socketPath)}`
      : `Dashboard: ${link}`,
  ].join("\n");
}

/** Returns one line for each node that is worth killing now. */
export function killHints(snapshot: SwarmSnapshot): string[] {
  return killSuggestions(snapshot).map(({ title, command }) => `${title} ${command}`);
}

function killSuggestions(snapshot: SwarmSnapshot): { title: string; command: string }[] {
  const leader = findLeader(snapshot);
  if (leader === undefined) return [];
  const managers = snapshot.nodes.filter(({ role }) => role !== "worker");
  const survivors = managers.filter(({ raft }) => raft !== undefined).length - 1;
  const effect = survivors > managers.length / 2 ? "an election" : "the loss of the quorum";
  return [
    { title: `Kill the leader to see ${effect}:`, pid: leader.pid },
    { title: "Kill a worker to see its tasks move:", pid: findBusyWorker(snapshot)?.pid },
  ].flatMap(({ title, pid }) => (pid === undefined ? [] : { title, command: `kill -9 ${pid}` }));
}

/**
 * The link to the dashboard of the first manager. `undefined` if that does not answer, or if the
 * output goes to a file that other users can read: with the token, they could run commands as this
 * user.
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
