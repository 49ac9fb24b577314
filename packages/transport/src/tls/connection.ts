import { NodeConnection } from "../node/connection.ts";
import type { FramedSocket } from "../node/framed-socket.ts";
import type { NodeSettings } from "../node/options.ts";
import type { Connection } from "../transport.ts";
import type { TlsPeer } from "./peer.ts";

/** A connection over TLS. */
export interface TlsConnection extends Connection {
  /**
   * The peer as it was at the handshake. The connection stays open when the peer's certificate
   * expires.
   */
  readonly peer: TlsPeer;
}

/** Frames over TLS. */
export class TlsNodeConnection extends NodeConnection implements TlsConnection {
  readonly peer: TlsPeer;

  constructor(
    socket: FramedSocket,
    settings: NodeSettings,
    identity: { readonly protocol: string; readonly keyId: string; readonly peer: TlsPeer },
  ) {
    super(socket, settings, identity.protocol, identity.keyId);
    this.peer = identity.peer;
  }
}
