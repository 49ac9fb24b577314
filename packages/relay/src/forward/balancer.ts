import { ATTEMPT_TIMEOUT_MS, ATTEMPTS_MAX, LAST_ATTEMPT_TIMEOUT_MS } from "../limits.ts";
import { changedIds, type Model } from "../model.ts";
import type { Listener, RelayChange, Target } from "../types.ts";
import type { Backlogs } from "./backlogs.ts";
import { TargetFlow } from "./datagram-stream.ts";
import { Pools } from "./pools.ts";
import { SocketStream } from "./socket-stream.ts";
import { Stream } from "./stream.ts";
import type { Tunnel, TunnelStream } from "./tunnel.ts";
import { Tunnels } from "./tunnels.ts";

type Upstream = SocketStream | TargetFlow | TunnelStream;

/** Connects clients and peers to targets. */
export class Balancer {
  readonly pools: Pools;
  readonly tunnels: Tunnels;
  readonly backlogs: Backlogs;
  readonly counts = { connectionsTotal: 0, connectionsFailedTotal: 0, targetFailuresTotal: 0 };
  readonly #model: Model;

  constructor(model: Model, backlogs: Backlogs) {
    this.backlogs = backlogs;
    this.#model = model;
    this.pools = new Pools(model.peers);
    this.tunnels = new Tunnels(model.peers, (tunnel, id) => void this.#servePeer(tunnel, id));
  }

  /** Applies a change to the model, the pools and the tunnels. */
  apply(change: RelayChange): void {
    const { peers, routes, targets } = this.#model;
    for (const { id, pool, holdMs = 0 } of change.routes?.put ?? []) {
      const before = routes.get(id);
      const wasExpected = before?.pool === pool && before?.holdMs !== 0;
      if (pool !== undefined && holdMs > 0 && !wasExpected) {
        this.pools.expectTarget({ protocol: "tcp", pool });
      }
    }
    this.#model.apply(change);
    for (const id of changedIds(change.targets)) this.pools.update(id, targets.get(id));
    for (const id of changedIds(change.peers)) {
      if (!peers.has(id) || peers.get(id)?.lost === true) this.tunnels.cut(id);
    }
  }

  /**
   * Joins the client with a target of the listener's pool, or aborts it. Nothing is sent before a
   * target has accepted, so it is safe to try the next one. Resolves with the target.
   */
  async serve(listener: Listener, client: Stream, header?: Buffer): Promise<Target | undefined> {
    this.counts.connectionsTotal++;
    const tried: string[] = [];
    while (tried.length < ATTEMPTS_MAX) {
      const target = this.pools.choose(listener, tried, performance.now());
      if (target === undefined) break;
      const upstream = await this.attempt(target, tried.push(target.id));
      if (typeof upstream !== "string") {
        if (header !== undefined) upstream.write(header);
        Stream.join(client, upstream, this.backlogs);
        return target;
      }
      if (client.isBroken) break;
    }
    this.counts.connectionsFailedTotal++;
    client.abort();
    return undefined;
  }

  /**
   * Connects to a target of a pool, or returns the cause of the failure. `number` counts the
   * attempts for one client, from 1. The last gets more time.
   */
  async attempt(target: Target, number: number, readBytes?: number): Promise<Upstream | string> {
    const isLast = number >= Math.min(ATTEMPTS_MAX, this.pools.sizeOf(target));
    const timeoutMs = isLast ? LAST_ATTEMPT_TIMEOUT_MS : ATTEMPT_TIMEOUT_MS;
    const upstream = await (target.address === undefined
      ? this.#connectViaPeer(target, timeoutMs)
      : connectToTarget(target, timeoutMs, readBytes));
    if (typeof upstream === "string") this.markFailed(target);
    return upstream;
  }

  markFailed({ id }: Target): void {
    this.counts.targetFailuresTotal++;
    this.pools.markFailed(id, performance.now());
  }

  async #servePeer(tunnel: Tunnel, targetId: string): Promise<void> {
    const target = this.#model.targets.get(targetId);
    const upstream = target && (await connectToTarget(target, LAST_ATTEMPT_TIMEOUT_MS));
    if (target && typeof upstream === "object") {
      Stream.join(tunnel.accept(target.protocol), upstream, this.backlogs);
    } else tunnel.refuse();
  }

  async #connectViaPeer(
    { id, protocol, peer = "" }: Target,
    timeoutMs: number,
  ): Promise<Upstream | string> {
    const causeOf = (stream: TunnelStream | undefined): string =>
      stream?.isBroken === false
        ? `the relay of ${peer} could not connect to the target`
        : `the relay of ${peer} is not reachable, or did not connect to the target in time`;
    const deadlineMs = performance.now() + timeoutMs;
    const reused = this.tunnels.takeIdle(peer)?.open(id, protocol);
    if (reused !== undefined && (await waitUntilOpen(reused, timeoutMs))) return reused;
    // A healthy peer may have closed an idle tunnel, so retry on a new one. An explicit refusal is
    // final.
    const leftMs = deadlineMs - performance.now();
    const { address: peerAddress, lost = false } = this.#model.peers.get(peer) ?? {};
    if (reused?.isBroken === false || leftMs <= 0 || lost || !peerAddress) return causeOf(reused);
    const fresh = this.tunnels.dial(peer, peerAddress)?.open(id, protocol);
    return fresh !== undefined && (await waitUntilOpen(fresh, leftMs)) ? fresh : causeOf(fresh);
  }
}

/** Connects to a target on this host, or returns the cause of the failure. */
async function connectToTarget(
  target: Target,
  timeoutMs: number,
  readBytes?: number,
): Promise<Upstream | string> {
  const { protocol, address, pid } = target;
  if (address === undefined) return "the target has no address";
  if (pid !== undefined && !isRunning(pid)) return "the process of the target has ended";
  const upstream =
    protocol === "tcp" ? new SocketStream(address, readBytes) : new TargetFlow(address);
  if (await waitUntilOpen(upstream, timeoutMs)) return upstream;
  const error = upstream instanceof SocketStream ? upstream.socket.errored : null;
  return error?.message ?? `no connection with ${address.host}:${address.port} in ${timeoutMs} ms`;
}

function isRunning(pid: number): boolean {
  try {
    // Signal 0 only tests whether the process exists.
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "ESRCH";
  }
}

function waitUntilOpen(upstream: Upstream, timeoutMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => upstream.abort(), Math.ceil(timeoutMs));
    upstream.whenOpen((isOpen) => {
      clearTimeout(timer);
      resolve(isOpen);
    });
  });
}
