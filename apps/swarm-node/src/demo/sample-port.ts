import { NodeError } from "../errors.ts";
import { isFreeForTcp, LOOPBACK, LockedPorts } from "@waggle/node/host";

const DEFAULT_PORT = 8_080;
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
