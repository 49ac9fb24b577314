import { oneAtATime } from "@waggle/swarm-state/internal";
import {
  type Address,
  type Connection,
  type Datagram,
  type DatagramSocket,
  listenAndBind,
  type Listener,
} from "@waggle/transport";
import { createSealedTransport, type SealedTransport } from "@waggle/transport/sealed";
import { type AuthorizePeer, type TlsConnection } from "@waggle/transport/tls";
import { NodeError } from "../../base/errors.ts";
import type { NetworkPort } from "../../base/platform.ts";
import { INCOMING_CONNECTIONS_MAX, UNAUTHENTICATED_FRAME_BYTES_MAX } from "../limits.ts";
import { cannotListen } from "./cannot-listen.ts";
import { sealedKeysOf } from "../../migrations/shared-keys.ts";

/** Receivers of everything that arrives at the port. */
export interface PortReceivers {
  readonly authorize: AuthorizePeer;
  readonly isReady: () => boolean;
  readonly lowPriorityWaitMs: () => number;
  readonly onTls: (connection: TlsConnection) => void;
  readonly onSealed: (connection: Connection) => void;
  readonly onDatagram: (datagram: Datagram) => void;
}

/** One port number for TLS, for sealed datagrams, and for connections with shared keys. */
export class NodePort {
  readonly tls: ReturnType<NetworkPort["createTransports"]>["tls"];
  readonly sealed: SealedTransport;
  readonly #receivers: PortReceivers;
  #socket: DatagramSocket | undefined;
  #acceptsTls = false;
  #sealedListener: Listener | undefined;
  readonly #serialize = oneAtATime();

  constructor(network: NetworkPort, receivers: PortReceivers) {
    const { plain, tls } = network.createTransports({ connectionsMax: INCOMING_CONNECTIONS_MAX });
    this.#receivers = receivers;
    this.sealed = createSealedTransport(plain, sealedKeysOf({}, undefined));
    this.tls = tls;
  }

  get socket(): DatagramSocket {
    if (this.#socket === undefined) throw new NodeError("unavailable", "the network is closed");
    return this.#socket;
  }

  /**
   * Opens the port. A TLS listener needs a certificate. Until there is one, the sealed listener
   * holds the port.
   */
  async open(address: Address): Promise<Address> {
    const { onSealed: onConnection, onDatagram } = this.#receivers;
    try {
      const bound = await listenAndBind(this.sealed, { address, onConnection, onDatagram });
      this.#socket = bound.socket;
      this.#sealedListener = bound.listener;
      return bound.listener.address;
    } catch (cause) {
      await this.close();
      throw cannotListen(address, cause);
    }
  }

  /** Accepts TLS from now on, and sealed connections only if `alsoSealed` is set. */
  listenWithTls(address: Address, { alsoSealed }: { readonly alsoSealed: boolean }): Promise<void> {
    const { authorize, isReady, lowPriorityWaitMs, onTls, onSealed } = this.#receivers;
    return this.#serialize(async () => {
      const frameBytesMax = UNAUTHENTICATED_FRAME_BYTES_MAX;
      if (!this.#acceptsTls) {
        await this.tls.listen({
          address,
          authorize,
          isReady,
          lowPriorityWaitMs,
          frameBytesMax,
          onConnection: onTls,
        });
      }
      this.#acceptsTls = true;
      if (alsoSealed) {
        this.#sealedListener ??= await this.sealed.listen({ address, onConnection: onSealed });
        return;
      }
      await this.#sealedListener?.close();
      this.#sealedListener = undefined;
    });
  }

  async close(): Promise<void> {
    await this.#serialize(() => Promise.all([this.tls.close(), this.sealed.close()]));
  }
}
