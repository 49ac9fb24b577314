import { ATTEMPT_TIMEOUT_MS, ATTEMPTS_MAX, LAST_ATTEMPT_TIMEOUT_MS } from "../limits.ts";
import { changedIds, type Model } from "../model.ts";
import type { Listener, RelayChange, Target } from "../types.ts";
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
  readonly counts = { connectionsTotal: 0, connectionsFailedTotal: 0, targetFailuresTotal: 0 };
  readonly #model: Model;

  constructor(model: Model) {
    this.#model = model;
    this.pools = new Pools(model.peers);
    this.tunnels = new Tunnels(model.peers, (tunnel, id) => void this.#servePeer(tunnel, id));
  }

  /** Applies the change to the model, too. */
  apply(change: RelayChange): void {
    const { peers, routes, targets } = this.#model;
    for (const { id, pool, holdMs = 0 } of change.routes?.put ?? []) {
      const before = routes.get(id);
      const wasExpected = before?.pool === pool && before?.holdMs !== 0;
      if (pool !== undefined && holdMs > 0 && !wasExpected)
        this.pools.expectTarget({ protocol: "tcp", pool });
    }
    this.#model.apply(change);
    for (const id of changedIds(change.targets)) this.pools.update(id, targets.get(id));
    for (const id of changedIds(change.peers))
      if (!peers.has(id) || peers.get(id)?.lost === true) this.tunnels.cut(id);
  }

  /**
   * Joins the client with a target of the listener's pool, or aborts it. Nothing is sent before a target has accepted,
   * so it is safe to try the next one. Resolves with the target.
   */
  async serve(listener: Listener, client: Stream, header?: Buffer): Promise<Target | undefined> {
    this.counts.connectionsTotal++;
    const tried: string[] = [];
    while (tried.length < ATTEMPTS_MAX) {
      const target = this.pools.choose(listener, tried, performance.now());
      if (target === undefined) break;
      const upstream = await this.attempt(target, tried.push(target.id));
      if (upstream !== undefined) {
        if (header !== undefined) upstream.write(header);
        Stream.join(client, upstream);
        return target;
      }
      if (client.isBroken) break;
    }
    this.counts.connectionsFailedTotal++;
    client.abort();
    return undefined;
  }

  /** Connects to a target of a pool. `number` counts the attempts for one client, from 1. The last gets more time. */
  async attempt(target: Target, number: number): Promise<Upstream | undefined> {
    const isLast = number >= Math.min(ATTEMPTS_MAX, this.pools.sizeOf(target));
    const upstream = await this.#reach(
      target,
      isLast ? LAST_ATTEMPT_TIMEOUT_MS : ATTEMPT_TIMEOUT_MS,
    );
    if (upstream === undefined) this.markFailed(target);
    return upstream;
  }

  markFailed({ id }: Target): void {
    this.counts.targetFailuresTotal++;
    this.pools.markFailed(id, performance.now());
  }

  async #servePeer(tunnel: Tunnel, targetId: string): Promise<void> {
    const target = this.#model.targets.get(targetId);
    const upstream = target && connectTo(target);
    if (target && upstream && (await isOpened(upstream, LAST_ATTEMPT_TIMEOUT_MS)))
      Stream.join(tunnel.accept(target.protocol), upstream);
    else tunnel.refuse();
  }

  async #reach(target: Target, timeoutMs: number): Promise<Upstream | undefined> {
    const { id, protocol, address, peer = "" } = target;
    if (address !== undefined) {
      const upstream = connectTo(target);
      return upstream && (await isOpened(upstream, timeoutMs)) ? upstream : undefined;
    }
    const deadlineMs = performance.now() + timeoutMs;
    const reused = this.tunnels.takeIdle(peer)?.open(id, protocol);
    if (reused !== undefined && (await isOpened(reused, timeoutMs))) return reused;
    // An unused tunnel may have been closed by a peer that works. A refusal is final.
    const leftMs = deadlineMs - performance.now();
    const { address: peerAddress, lost = false } = this.#model.peers.get(peer) ?? {};
    if (reused?.isBroken === false || leftMs <= 0 || lost || !peerAddress) return undefined;
    const fresh = this.tunnels.dial(peer, peerAddress)?.open(id, protocol);
    return fresh !== undefined && (await isOpened(fresh, leftMs)) ? fresh : undefined;
  }
}

/** `undefined` if the target has no address, or its process has ended. */
function connectTo({ protocol, address, pid }: Target): Upstream | undefined {
  if (address === undefined || (pid !== undefined && !isRunning(pid))) return undefined;
  return protocol === "tcp" ? new SocketStream(address) : new TargetFlow(address);
}

function isRunning(pid: number): boolean {
  try {
    // Sends no signal.
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "ESRCH";
  }
}

function isOpened(upstream: Upstream, timeoutMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => upstream.abort(), Math.ceil(timeoutMs));
    upstream.whenOpen((isOpen) => {
      clearTimeout(timer);
      resolve(isOpen);
    });
  });
}
