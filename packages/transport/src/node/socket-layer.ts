import { connect, type Socket, type TcpNetConnectOpts } from "node:net";
import type { Address } from "../address.ts";
import type { DialOptions, ListenOptions } from "../transport.ts";
import { NodeConnection } from "./connection.ts";
import type { FramedSocket } from "./framed-socket.ts";
import type { NodeSettings } from "./options.ts";
import type { WireKind } from "./shared-ports.ts";

/**
 * Creates the connection when the protocol is known.
 * @throws TransportError if the peer may not use this protocol; the peer receives the message.
 */
export type CreateConnection<C extends NodeConnection> = (
  socket: FramedSocket,
  settings: NodeSettings,
  protocol: string,
) => C;

/** Opens the sockets of one `dial`. */
export interface DialLayer<C extends NodeConnection> {
  connect(options: TcpNetConnectOpts): Socket;
  /** Absent if the socket can be used when it is connected. */
  readonly security?: {
    /** Event of the socket that ends the security handshake. */
    readonly event: "secureConnect";
    /** Timeout for this event after the connect, in milliseconds. */
    readonly timeoutMs: number;
  };
  /** Returns the listener's refusal, if this error of the security handshake stands for one. */
  refusalIn?(error: Error, to: Address): Error | undefined;
  /**
   * Checks the listener.
   * @throws TransportError if it is not the right one; nothing was sent to it then.
   */
  identify(socket: Socket, to: Address): CreateConnection<C>;
}

/** Secures the sockets of one listener. */
export interface ListenLayer<C extends NodeConnection> {
  readonly kind: WireKind;
  /**
   * Performs the security handshake. Resolves to the socket for frames. If it rejects, the listener
   * destroys the socket. Absent if there is no such handshake.
   */
  secure?(socket: Socket): Promise<Socket>;
  identify(socket: Socket): CreateConnection<C>;
}

/** Options of `listen` for one kind of connection. */
export interface ListenOptionsOf<C extends NodeConnection> extends Omit<
  ListenOptions,
  "onConnection"
> {
  readonly onConnection: (connection: C) => void;
}

/** The layer between TCP and frames. */
export interface SocketLayer<C extends NodeConnection> {
  dialer(options: DialOptions): DialLayer<C>;
  listener(options: Pick<ListenOptions, "address">): ListenLayer<C>;
}

const identify = (): CreateConnection<NodeConnection> => (socket, settings, protocol) =>
  new NodeConnection(socket, settings, protocol);

/** Frames directly on TCP. */
export const plainSocketLayer: SocketLayer<NodeConnection> = {
  dialer: () => ({ connect, identify }),
  listener: () => ({ kind: "plain", identify }),
};
