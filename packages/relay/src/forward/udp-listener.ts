import type { RemoteInfo, Socket } from "node:dgram";
import { BUFFER_BYTES_MAX, FLOW_IDLE_MS, FLOW_LINGER_MS } from "../limits.ts";
import type { Listener } from "../types.ts";
import type { Balancer } from "./balancer.ts";
import { DatagramStream } from "./datagram-stream.ts";

/** The flows of all listeners. */
export class UdpFlowTable {
  readonly #max: number;
  /** The flows, least recently used first. */
  readonly #all = new Set<ClientFlow>();

  constructor(max: number) {
    this.#max = max;
  }

  get size(): number {
    return this.#all.size;
  }

  /**
   * Evicts the least recently used flow if the table is full; DNS clients, for example, use a new
   * port per query. Returns false if that flow is still waiting for a target, because closing it
   * would not free its sockets.
   */
  evictIfFull(): boolean {
    if (this.#all.size < this.#max) return true;
    const [first] = this.#all;
    if (first?.targetId === undefined) return false;
    first.expire();
    return true;
  }

  /** Adds the flow, or moves it to the end. */
  use(flow: ClientFlow): void {
    this.#all.delete(flow);
    this.#all.add(flow);
  }

  remove(flow: ClientFlow): void {
    this.#all.delete(flow);
  }
}

/** Gives each client of a UDP socket a flow to one target. */
export function serveUdp(
  socket: Socket,
  context: {
    readonly listener: () => Listener | undefined;
    readonly balancer: Balancer;
    readonly flows: UdpFlowTable;
  },
): void {
  const { balancer, flows } = context;
  const current = new Map<string, ClientFlow>();
  const all = new Set<ClientFlow>();

  const open = (key: string, client: RemoteInfo, listener: Listener): ClientFlow | undefined => {
    if (!flows.evictIfFull()) return undefined;
    const flow = new ClientFlow(socket, client, () => {
      if (current.get(key) === flow) current.delete(key);
      all.delete(flow);
      flows.remove(flow);
    });
    current.set(key, flow);
    all.add(flow);
    flows.use(flow);
    void balancer.serve(listener, flow).then((target) => (flow.targetId = target?.id));
    return flow;
  };

  socket.on("message", (datagram, client) => {
    const listener = context.listener();
    // Port 0 cannot be answered.
    if (listener === undefined || client.port === 0) return;
    const key = `${client.port} ${client.address}`;
    let flow = current.get(key);
    if (flow?.targetId !== undefined && !balancer.pools.has(listener, flow.targetId)) {
      current.delete(key);
      flow.linger();
      flow = undefined;
    }
    if (flow !== undefined) flows.use(flow);
    (flow ?? open(key, client, listener))?.receive(datagram);
  });
  socket.on("error", () => undefined);
  socket.on("close", () => {
    for (const flow of all) flow.expire();
  });
}

/** The datagrams from and to one client. */
class ClientFlow extends DatagramStream {
  /** `undefined` until a target has accepted. */
  targetId: string | undefined;
  readonly #socket: Socket;
  readonly #client: RemoteInfo;
  readonly #onClose: () => void;
  #timer = setTimeout(() => this.expire(), FLOW_IDLE_MS);
  #isLingering = false;
  #isClosed = false;

  constructor(socket: Socket, client: RemoteInfo, onClose: () => void) {
    super();
    this.#socket = socket;
    this.#client = client;
    this.#onClose = onClose;
  }

  override receive(datagram: Buffer): void {
    this.#timer.refresh();
    super.receive(datagram);
  }

  /** Forwards only replies from now on, for a limited time. */
  linger(): void {
    this.#isLingering = true;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.expire(), FLOW_LINGER_MS);
  }

  expire(): void {
    this.abort();
    this.onEnd();
  }

  override abort(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#onClose();
  }

  protected override write(datagram: Buffer): boolean {
    if (this.#isClosed) return true;
    if (!this.#isLingering) this.#timer.refresh();
    try {
      if (this.#socket.getSendQueueSize() < BUFFER_BYTES_MAX) {
        this.#socket.send(Buffer.from(datagram), this.#client.port, this.#client.address);
      }
    } catch {
      // The listener was closed a moment ago.
    }
    return true;
  }

  protected override end(): void {
    if (!this.#isClosed) this.expire();
  }
}
