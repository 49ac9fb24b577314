import type { Address, Connection, DialOptions, Listener, Transport } from "@waggle/transport";
import type { NodeId } from "@waggle/raft-core";
import type { RaftTransport } from "../transport.ts";
import type { AddressBook } from "./address-book.ts";
import { type PeerConnection, RAFT_PROTOCOL } from "./connection.ts";
import { checkAddress, checkMethods, checkType } from "../arguments.ts";
import { type Clock, systemClock } from "../clock.ts";
import { invalidArgument, RaftNodeError } from "../errors.ts";
import { ADDRESS_PROTOCOL, AddressExchange } from "./address-exchange.ts";
import { AddressFile } from "./address-file.ts";
import { withCertificateCheck } from "./certificate-check.ts";
import { DialledConnections } from "./dialled-connections.ts";
import { isSame, PeerAddresses } from "./peer-addresses.ts";

/** Options of {@link createPeerTransport}. */
export interface PeerTransportOptions {
  /** The caller closes it after the node has stopped. */
  readonly transport: Pick<Transport, "dial" | "listen">;
  /** The address to listen on. With port 0, the system chooses a port. */
  readonly listen: Address;
  /**
   * Returns a peer's current address. Called before every dial, so addresses may change at any
   * time. Return undefined if the address is unknown; then the peer counts as unreachable.
   */
  readonly resolve: (peer: NodeId) => Address | undefined | Promise<Address | undefined>;
  /**
   * For a TLS transport: returns the DNS name that the certificate of a member must have, such as
   * `member-2`. Both sides of each connection check it. Default: whoever the transport admits can
   * act as any member.
   */
  readonly certificateName?: ((id: NodeId) => string) | undefined;
}

/** Options of {@link createPeerTransport} for members that tell each other their addresses. */
export interface BookTransportOptions extends Omit<PeerTransportOptions, "resolve"> {
  /** The transport adds the addresses that it learns. */
  readonly addresses: AddressBook;
  /**
   * A file that keeps the book, so that a restart needs no addresses. It may be in the directory of
   * the log. At the start, it fills the gaps of the book. Default: none.
   */
  readonly addressFile?: string | undefined;
  /** Default: the system clock. */
  readonly clock?: Clock | undefined;
}

/** A transport with its own port, which serves only this node. */
export interface PeerTransport extends RaftTransport {
  /** The address it listens on; undefined while the node is not running. */
  readonly address: Address | undefined;
}

/** Creates a transport for a node on top of `@waggle/transport`. */
export function createPeerTransport(
  options: PeerTransportOptions | BookTransportOptions,
): PeerTransport {
  checkType("options", options, "object");
  checkMethods("transport", options.transport, ["dial", "listen"]);
  checkAddress("listen", options.listen);
  checkType("certificateName", options.certificateName ?? String, "function");
  if (!("resolve" in options)) return createBookTransport(options);
  checkType("resolve", options.resolve, "function");
  let listener: Listener | undefined;
  return {
    get address() {
      return listener?.address;
    },
    async dial(peer, protocol, { signal }) {
      const address = await options.resolve(peer);
      if (address === undefined) throw noAddress(peer);
      return dialMember(options, peer, address, { protocol, signal });
    },
    async listen(onConnection) {
      listener = await options.transport.listen({
        address: options.listen,
        onConnection: (connection) => onConnection(withMemberCheck(options, connection)),
      });
    },
    async close() {
      const open = listener;
      listener = undefined;
      await open?.close();
    },
  };
}

function noAddress(peer: NodeId): RaftNodeError {
  return new RaftNodeError("unreachable", `no address is known for node ${peer}`);
}

type ConnectionOptions = Pick<PeerTransportOptions, "transport" | "certificateName">;

function withMemberCheck(
  { certificateName }: ConnectionOptions,
  connection: Connection,
): PeerConnection {
  return certificateName === undefined
    ? connection
    : withCertificateCheck(connection, certificateName);
}

async function dialMember(
  options: ConnectionOptions,
  peer: NodeId,
  address: Address,
  call: DialOptions,
): Promise<PeerConnection> {
  const connection = withMemberCheck(options, await options.transport.dial(address, call));
  try {
    connection.checkMember?.(peer);
    return connection;
  } catch (error) {
    connection.destroy();
    throw error;
  }
}

/**
 * Exchanges books with all known members at the start and when an address is missing, and with each
 * member that answers a dial. A member that has moved hears no leader, so it dials the others.
 */
function createBookTransport(options: BookTransportOptions): PeerTransport {
  const { listen, addresses: book, addressFile, clock = systemClock } = options;
  checkMethods("addresses", book, ["get", "set", "entries"]);
  checkMethods("clock", clock, ["setTimer"]);
  checkType("addressFile", addressFile ?? "", "string");
  const file = addressFile === undefined ? undefined : new AddressFile(addressFile, book);
  const dialled = new DialledConnections();
  const addresses = new PeerAddresses(book, (peer) => {
    dialled.closeOutdated((dial) => dial.peer === peer && !isSame(dial.address, book.get(peer)));
    file?.save().catch((error: unknown) => {
      process.emitWarning(`could not store the addresses of Raft members: ${String(error)}`);
    });
  });
  const exchange = new AddressExchange(book, addresses, {
    dial: (...call) => dialMember(options, ...call),
    clock,
  });
  const inner = createPeerTransport({ ...options, resolve: book.get });
  /**
   * This member's own entry, if it came from the listener. It is valid only while the listener is
   * open.
   */
  let listened: Address | undefined;
  return {
    get address() {
      return inner.address;
    },
    async dial(peer, protocol, { signal }) {
      if (book.get(peer) === undefined) exchange.startAll();
      const address = addresses.choose(peer);
      if (address === undefined) throw noAddress(peer);
      const onFailure = (): void => {
        addresses.fail(peer, address);
        exchange.search(peer);
      };
      const dialing = dialMember(options, peer, address, { protocol, signal });
      dialing.catch(onFailure);
      const connection = await dialing;
      if (protocol !== RAFT_PROTOCOL) return connection;
      const onAnswer = (groupId: string | undefined): void => {
        addresses.answer(peer, address, groupId);
        if (!addresses.isForeign(groupId)) exchange.start(peer, address);
      };
      return dialled.watch(connection, { peer, address, onAnswer, onFailure });
    },
    setGroupId(id) {
      addresses.group = { id };
      if (inner.address !== undefined) exchange.startAll();
    },
    async listen(onConnection) {
      if (book.get(book.id) === undefined && ["0.0.0.0", "::"].includes(listen.host)) {
        const message = `nobody can dial ${listen.host}; add the address of member ${book.id} to its own book`;
        throw invalidArgument(message);
      }
      await file?.load((id, address) => addresses.restore(id, address));
      await file?.save();
      await inner.listen?.((connection) => {
        if (connection.protocol === ADDRESS_PROTOCOL) exchange.accept(connection);
        else onConnection(connection);
      });
      if (book.get(book.id) === undefined) {
        book.set(book.id, inner.address ?? listen);
        listened = book.get(book.id);
      }
      exchange.startAll();
    },
    async close() {
      exchange.close();
      if (book.get(book.id) === listened) book.delete(book.id);
      await inner.close?.();
      await file?.save();
    },
  };
}
