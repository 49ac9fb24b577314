import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { get } from "node:https";
import type { Client } from "@waggle/client";
import { NodeError } from "../errors.ts";
import { isFreeForTcp, LOOPBACK, LockedPorts } from "@waggle/node/host";

const DEFAULT_PORT = 8_080;
const DEFAULT_HTTPS_PORT = 8_443;
const ANSWER_TIMEOUT_MS = 2_000;

/** The published port of the sample service. @throws NodeError `unavailable` if `wanted` is taken. */
export async function choosePort(wanted: number | undefined): Promise<number> {
  const port = wanted ?? DEFAULT_PORT;
  if (port !== 0 && (await isFreeForTcp(port, LOOPBACK))) return port;
  // The claim lasts until this process ends.
  if (wanted === undefined || wanted === 0) return new LockedPorts().claimFree();
  throw new NodeError(
    "unavailable",
    `port ${port} is taken or needs root. Choose another one with --port.`,
  );
}

/** The nodes' port for HTTPS. As the published port, one node has it, and another takes it over. */
export function chooseHttpsPort(published: number | undefined): Promise<number> {
  const isAny = published === 0 || published === DEFAULT_HTTPS_PORT;
  return isAny ? choosePort(0) : choosePort(DEFAULT_HTTPS_PORT).catch(() => choosePort(0));
}

/** Stores the root of the swarm's own authority in `file`. Returns whether the route answers with a certificate of it. */
export async function routeAnswers(client: Client, url: string, file: string): Promise<boolean> {
  try {
    const ca = await client.certificates.root();
    await writeFile(file, ca);
    const options = { ca, family: 4, agent: false, signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS) };
    const [response] = (await once(get(url, options), "response")) as [IncomingMessage];
    return response.resume().statusCode === 200;
  } catch {
    return false;
  }
}

/** Whether the sample service answers. */
export async function answers(url: string): Promise<boolean> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS) });
    await response.text();
    return response.ok;
  } catch {
    return false;
  }
}
