import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../errors.ts";
import { HANDOVER_CHECK_MS, HANDOVER_CHECKS_MAX } from "../limits.ts";
import type { RelayOptions } from "../options.ts";
import type { RelayCredentials, RelayState } from "../types.ts";
import type { ControlConnection } from "./control-connection.ts";
import type { PortsReport } from "./messages.ts";

export interface HandOverOptions extends Pick<RelayOptions, "pauseConnections" | "logger"> {
  /**
   * The old relay, which has given up its control socket. It may be of any release, so it
   * cannot pass on its sockets.
   */
  readonly outdated: ControlConnection;
  readonly successor: ControlConnection;
  /** The open ports of the outdated relay. */
  readonly ports: PortsReport;
  readonly state: RelayState;
  readonly credentials: RelayCredentials | undefined;
}

/**
 * Moves the listening ports to a new relay. The new relay receives the rest of its state first, so
 * that the ports are closed as briefly as possible.
 */
export async function handOver(options: HandOverOptions): Promise<void> {
  const { outdated, successor, ports, state, credentials } = options;
  let resume: (() => Promise<unknown>) | undefined;
  try {
    await successor.request({ type: "prefer", ports });
    await successor.request({ type: "replace", state: { ...state, listeners: [] } });
    resume = await pause(options);
    await outdated.close();
    if (credentials !== undefined) await successor.request({ type: "credentials", credentials });
    await successor.request({ type: "apply", change: { listeners: { put: state.listeners } } });
  } finally {
    // Close the old relay even after a failure: it has given up its control socket, so no later
    // controller could reach it.
    await outdated.close();
    await resume?.().catch(() => undefined);
  }
}

/**
 * Pauses new connections, and waits until the old relay accepts no more. Closing a port would reset
 * those in its accept queue.
 */
async function pause(options: HandOverOptions): Promise<(() => Promise<unknown>) | undefined> {
  const { outdated, ports, pauseConnections, logger } = options;
  const numbers = new Set([...ports.listeners.map(({ port }) => port), ports.peerPort]);
  const open = [...numbers].filter((port) => port !== undefined);
  if (pauseConnections === undefined || open.length === 0) return undefined;
  const resume = await pauseConnections(open).catch((error: unknown) => {
    logger?.warn(`connections may be refused while the relay is replaced: ${messageOf(error)}`);
    return undefined;
  });
  let accepted: number | undefined;
  for (let checks = 0; resume !== undefined && checks < HANDOVER_CHECKS_MAX; checks++) {
    await sleep(HANDOVER_CHECK_MS);
    const reply = await outdated.request({ type: "stats" }).catch(() => undefined);
    if (reply?.stats?.connectionsTotal === accepted) break;
    accepted = reply?.stats?.connectionsTotal;
  }
  return resume;
}
