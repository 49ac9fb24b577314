// The sample application of the demo: its deployment, its ports, and whether it answers.
import { once } from "node:events";
import { statSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { get } from "node:https";
import { dirname } from "node:path";
import type { Client } from "@waggle/client";
import { loadProject } from "@waggle/compose";
import { deployProject } from "@waggle/deploy";
import { isFreeForTcp, isRoot, LockedPorts, LOOPBACK } from "@waggle/node/internal";
import { unavailable } from "../errors.ts";
import { sampleProject } from "../own-files.ts";

export const SAMPLE_STACK = "visits";

/** The service of the sample that has the published port. */
export const SAMPLE_SERVICE = `${SAMPLE_STACK}_web`;

const DEFAULT_PORT = 8_080;
const DEFAULT_HTTPS_PORT = 8_443;
const RESPONSE_TIMEOUT_MS = 2_000;

/** Submits the sample project without any output: the demo's table shows its tasks. */
export async function deploySample(
  client: Client,
  port: number,
  signal: AbortSignal,
): Promise<void> {
  // The tasks of a node running as root are unprivileged, and cannot execute a Node.js in a
  // private home directory.
  const user = isRoot() && !isOpenToAll(process.execPath) ? "root" : "";
  const env = { WEB_PORT: String(port), RUN_AS: user };
  const files = ["compose.yaml", "compose.route.yaml"];
  const project = await loadProject({ directory: sampleProject(), files, env });
  await deployProject(client, project, { detach: true, env, signal });
}

function isOpenToAll(path: string): boolean {
  return (statSync(path).mode & 0o001) !== 0 && (path === "/" || isOpenToAll(dirname(path)));
}

/**
 * The published port of the sample service.
 * @throws NodeError `unavailable` if `wanted` is taken.
 */
export async function choosePort(wanted: number | undefined): Promise<number> {
  const port = wanted ?? DEFAULT_PORT;
  if (port !== 0 && (await isFreeForTcp(port, LOOPBACK))) return port;
  // The claim lasts until this process ends.
  if (wanted === undefined || wanted === 0) return new LockedPorts().claimFree();
  throw unavailable(`port ${port} is taken or needs root. Choose another one with --port.`);
}

/**
 * The nodes' port for HTTPS. As with the published port, one node binds it, and another takes over
 * if that node fails.
 */
export function chooseHttpsPort(published: number | undefined): Promise<number> {
  const isAny = published === 0 || published === DEFAULT_HTTPS_PORT;
  return isAny ? choosePort(0) : choosePort(DEFAULT_HTTPS_PORT).catch(() => choosePort(0));
}

/**
 * Writes the swarm's CA certificate to `file`. Returns whether the route responds with a
 * certificate from that CA.
 */
export async function routeResponds(client: Client, url: string, file: string): Promise<boolean> {
  try {
    const ca = await client.certificates.root();
    await writeFile(file, ca);
    const options = {
      ca,
      family: 4,
      agent: false,
      signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS),
    };
    const [response] = (await once(get(url, options), "response")) as [IncomingMessage];
    return response.resume().statusCode === 200;
  } catch {
    return false;
  }
}

/** Whether the sample responds on its published port. */
export async function portResponds(url: string): Promise<boolean> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS) });
    await response.text();
    return response.ok;
  } catch {
    return false;
  }
}
