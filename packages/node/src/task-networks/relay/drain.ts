import type { Address } from "@waggle/relay";
import type { TcpSocket } from "@waggle/swarm-agent/internal";
import { sleep } from "@waggle/swarm-state/internal";
import type { Clock } from "../../base/clock.ts";
import { REQUESTS_DRAIN_MS_MAX } from "../limits.ts";

/** Interval at which the connections of a draining task are counted. */
const REQUESTS_DRAIN_CHECK_MS = 100;

export interface DrainOptions {
  /** Where routes reach the task. */
  readonly addresses: readonly Address[];
  /** The addresses of all nodes in the ingress network. */
  readonly relayHosts: ReadonlySet<string>;
  /** The sockets of the task's network namespace. */
  readonly sockets: () => Promise<readonly TcpSocket[]>;
  readonly graceMs: number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/**
 * Waits until a task that has left load balancing has answered the requests of routes, because many
 * servers drop them at the stop signal. Relays close their idle connections with such a task. So
 * each open one carries a request, from any node.
 */
export async function untilRequestsEnd(options: DrainOptions): Promise<void> {
  const { addresses, relayHosts, sockets, graceMs, clock, signal } = options;
  if (addresses.length === 0) return;
  const isRouted = (end: Address): boolean =>
    addresses.some(({ host, port }) => host === end.host && port === end.port);
  // The task's namespace may lead the connection to another of its addresses.
  const isFromRelay = (local: Address, remote: Address): boolean =>
    relayHosts.has(remote.host) && addresses.some(({ port }) => port === local.port);
  // An Engine may forward a local port in the kernel. The host then has only the relay's end.
  const carriesRequest = ({ state, local, remote }: TcpSocket): boolean =>
    state === "open" && (isFromRelay(local, remote) || isRouted(remote));
  const untilMs = clock.awake() + Math.min(graceMs, REQUESTS_DRAIN_MS_MAX);
  while (clock.awake() < untilMs && (await sockets()).some(carriesRequest)) {
    await sleep(clock, REQUESTS_DRAIN_CHECK_MS, signal);
    signal.throwIfAborted();
  }
}
