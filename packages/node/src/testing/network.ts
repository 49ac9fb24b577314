import { isIP } from "node:net";
import type { Random } from "@waggle/simkit";
import { sleep } from "@waggle/swarm-state/internal";
import { type Address, type Connection, type Transport, TransportError } from "@waggle/transport";
import { createMemoryNetwork, type MemoryNetwork } from "@waggle/transport/memory";
import { isLoopback, isUnspecified } from "../base/addresses.ts";
import { codeOf, messageOf } from "../base/errors.ts";
import type { NetworkPort } from "../base/platform.ts";
import { DIAL_TIMEOUT_MS } from "../peer/limits.ts";
import { CertificateChannels, type SentFrame } from "./channel.ts";
import type { SimulatedProcess } from "./process.ts";
import type { VirtualTime } from "./time.ts";

/** As in the real transport, a connection ends after this time without data. */
const IDLE_TIMEOUT_MS = 15_000;
const LATENCY_MS = [0.2, 1] as const;
/** TCP sends a lost segment again after this time. */
const RESEND_MS = 200;

/** A host, as the network knows it. */
export interface Endpoint {
  readonly ip: string;
}

/** A model of links with limited bandwidth. `from` and `to` are IP addresses. */
export interface LinkModel {
  /** Delays a frame until the returned promise resolves. Later frames can overtake it. */
  transmit(frame: SentFrame, from: string, to: string): Promise<void> | undefined;
  /** The time for which a packet that is sent now waits in queues. */
  queueMs(from: string, to: string): number;
}

/** The links between all hosts. */
export class SimulatedNetwork {
  /** Sees each frame. */
  onFrame: ((frame: SentFrame) => void) | undefined;
  readonly #time: VirtualTime;
  readonly #random: Random;
  /** A real port tells the two kinds of connections apart by their first byte. */
  readonly #plain: MemoryNetwork;
  readonly #secure: MemoryNetwork;
  #links: LinkModel | undefined;
  readonly #cut = new Set<string>();
  readonly #silent = new Set<string>();
  readonly #latencies = new Map<string, readonly [number, number]>();
  readonly #losses = new Map<string, number>();
  /** Each end of a connection, with its host, and the timer that runs while it hears nothing. */
  readonly #ends = new Map<
    Connection,
    { readonly ip: string; cancel?: (() => void) | undefined }
  >();

  constructor(time: VirtualTime, random: Random) {
    this.#time = time;
    this.#random = random;
    const options = {
      timers: { schedule: (delayMs: number, run: () => void) => void time.setTimer(delayMs, run) },
      latencyMs: (from: string, to: string) => {
        let ms = random.range(...(this.#latencies.get(`${from}>${to}`) ?? LATENCY_MS));
        while (this.#isLost(from, to)) ms += RESEND_MS;
        return ms + (this.#links?.queueMs(from, to) ?? 0);
      },
      isUp: (from: string, to: string) => this.#isUp(from, to),
    };
    this.#plain = createMemoryNetwork(options);
    this.#secure = createMemoryNetwork(options);
  }

  /** Cuts one direction until `heal`. Datagrams are lost, and frames wait. */
  cut(from: Endpoint, to: Endpoint): void {
    this.#time.record("network", `cut ${from.ip} → ${to.ip}`);
    this.#cut.add(`${from.ip}>${to.ip}`);
    this.#linksChanged();
  }

  /** Gives one direction a latency in this range until `heal`. */
  slow(from: Endpoint, to: Endpoint, latencyMs: readonly [number, number]): void {
    this.#latencies.set(`${from.ip}>${to.ip}`, latencyMs);
  }

  /**
   * Loses this share of the packets in one direction until `heal`. Frames arrive late. For all
   * packets, use `cut`.
   */
  lose(from: Endpoint, to: Endpoint, share: number): void {
    this.#losses.set(`${from.ip}>${to.ip}`, Math.min(share, 0.99));
  }

  /** Limits the bandwidth of all links, also after `heal`. */
  limit(links: LinkModel): void {
    this.#links = links;
  }

  heal(): void {
    this.#time.record("network", "heal");
    this.#cut.clear();
    this.#latencies.clear();
    this.#losses.clear();
    this.#linksChanged();
  }

  /** A host without power, or with a frozen node, neither sends nor responds. */
  setSilent({ ip }: Endpoint, isSilent: boolean): void {
    if (isSilent) this.#silent.add(ip);
    else this.#silent.delete(ip);
    this.#linksChanged();
  }

  /** The network as one process of a host sees it. */
  portOf(host: Endpoint, process: SimulatedProcess): NetworkPort {
    const open = (network: MemoryNetwork): Transport => this.#transport(network, host.ip, process);
    const probesByIp = new Map<string, Transport[]>();
    return {
      addresses: () => [
        { interfaceName: "lo", address: "127.0.0.1" },
        { interfaceName: "eth0", address: host.ip },
      ],
      lookUp: (name) => Promise.resolve(isIP(name) === 0 ? [] : [name]),
      sourceTowards: () => Promise.resolve(host.ip),
      createTransports: ({ authorize }) => ({
        plain: open(this.#plain),
        tls: new CertificateChannels(open(this.#secure), {
          clock: process.clock,
          authorize,
          onFrame: (frame, to) => {
            this.onFrame?.(frame);
            return this.#links?.transmit(frame, host.ip, to.host);
          },
        }),
      }),
      probe: async (address) => {
        const probes = probesByIp.get(host.ip) ?? [open(this.#secure), open(this.#plain)];
        probesByIp.set(host.ip, probes);
        const dials = probes.map(async (transport) =>
          (await transport.dial(address, { protocol: "probe/1" })).destroy(),
        );
        try {
          await Promise.any(dials).catch(() => dials[0]);
        } catch (error) {
          if (codeOf(error) !== "refused") throw error;
          throw Object.assign(new Error(messageOf(error)), { code: "ECONNREFUSED" });
        }
      },
    };
  }

  #transport(network: MemoryNetwork, ip: string, process: SimulatedProcess): Transport {
    const inner = network.transport(ip);
    process.onEnd(() => {
      for (const [end, owner] of this.#ends) if (owner.ip === ip) end.destroy();
      void inner.close();
    });
    const own = ({ host, port }: Address): Address => ({
      host: isLoopback(host) || isUnspecified(host) ? ip : host,
      port,
    });
    const watch = (end: Connection): Connection => {
      this.#ends.set(end, { ip });
      void end.closed.then(() => this.#ends.delete(end));
      return end;
    };
    return {
      dial: async (to, options) => {
        const deadlineMs = this.#time.nowMs + DIAL_TIMEOUT_MS;
        // As TCP does, it tries again while the link is cut.
        while (this.#time.nowMs < deadlineMs) {
          try {
            return watch(await process.call(() => inner.dial(own(to), options)));
          } catch (error) {
            if (codeOf(error) !== "unreachable") throw error;
          }
          await sleep(process.clock, 1_000, options.signal);
        }
        throw new TransportError("timeout", `no answer from ${to.host}`, { address: to });
      },
      listen: async ({ address, onConnection }) => {
        const listener = await process.call(() =>
          inner.listen({ address: own(address), onConnection: (end) => onConnection(watch(end)) }),
        );
        // As a real socket does, it reports the host that was asked for.
        return { ...listener, address: { ...listener.address, host: address.host } };
      },
      bind: ({ address, onDatagram }) =>
        process.call(() =>
          inner.bind({
            address: own(address),
            onDatagram: (datagram) => {
              if (!this.#isLost(datagram.from.host, ip)) onDatagram(datagram);
            },
          }),
        ),
      close: () => inner.close(),
    };
  }

  #isLost(from: string, to: string): boolean {
    const share = this.#losses.get(`${from}>${to}`);
    return share !== undefined && this.#random.chance(share);
  }

  #isUp(from: string, to: string): boolean {
    return !this.#silent.has(from) && !this.#silent.has(to) && !this.#cut.has(`${from}>${to}`);
  }

  #linksChanged(): void {
    for (const [end, state] of this.#ends) {
      if (this.#isUp(end.remote.host, state.ip)) {
        state.cancel?.();
        state.cancel = undefined;
      } else {
        const error = new TransportError("timeout", "the peer has sent nothing for too long");
        state.cancel ??= this.#time.setTimer(IDLE_TIMEOUT_MS, () => end.destroy(error));
      }
    }
    this.#plain.heal();
    this.#secure.heal();
  }
}
