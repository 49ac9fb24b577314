import type { Cluster, Trust } from "@waggle/swarm-state";
import { withDeadline } from "@waggle/swarm-state/internal";
import {
  type Address,
  type Connection,
  type DialOptions,
  formatAddress,
  FRAME_BYTES_MAX_DEFAULT,
  isTransportError,
} from "@waggle/transport";
import type { DialPriority, TlsConnection, TlsPeer } from "@waggle/transport/tls";
import { isUnspecified } from "../../base/addresses.ts";
import type { Clock } from "../../base/clock.ts";
import type { NodeContext } from "../../base/context.ts";
import { codeOf, messageOf, NodeError } from "../../base/errors.ts";
import { dialsWithSharedKeys, type Identity } from "../../base/identity/identity.ts";
import type { Random } from "../../base/platform.ts";
import { LARGE_SWARM_NODES } from "../../base/ticks.ts";
import { DIAL_TIMEOUT_MS, SESSION_QUEUE_MS, SESSION_QUEUE_MS_PER_NODE } from "../limits.ts";
import type { Logger } from "../../base/logger.ts";
import { exchangeGossipProofs } from "./key-proof.ts";
import { NodePort } from "./node-port.ts";
import { OpenConnections } from "./open-connections.ts";
import { identifyPeer, type Peer, refuse, requireKind } from "./peer.ts";
import { type PeerKind, type ProtocolName, PROTOCOLS, ruleOf } from "./protocols.ts";
import { acceptsSharedKey, sealedKeysOf, sharedKeyToDial } from "../../migrations/shared-keys.ts";

/** Time per node of the swarm over which workers move their sessions to TLS during the upgrade. */
const SWITCH_SPREAD_MS_PER_NODE = 4;

const NO_CERTIFICATE = "this node has no certificate yet";

/** `peer` is `undefined` for a joining machine, and for a connection with a shared key. */
export type ConnectionHandler = (connection: Connection, peer: Peer | undefined) => void;
type DatagramHandler = (from: Address, data: Uint8Array) => void;
type NetworkContext = Pick<NodeContext, "platform" | "logger">;
type NetworkIdentity = Partial<
  Pick<
    Identity,
    "nodeKey" | "manager" | "credentials" | "trust" | "listenAddress" | "advertiseAddress"
  >
>;

export interface DialNodeOptions {
  /** The node that must respond. Default: any that may serve the protocol. */
  readonly nodeId?: string;
  readonly signal?: AbortSignal;
  /** Whether `signal` has its own timeout, which replaces the usual one. */
  readonly hasDeadline?: boolean;
}

/**
 * Opens the port. It accepts nothing before `setIdentity`.
 * @throws NodeError `unavailable` if the port is in use or the address does not belong to this
 *   machine.
 */
export async function openNodeNetwork(
  context: NetworkContext,
  listen: Address,
): Promise<NodeNetwork> {
  const network = new NodeNetwork(context, listen);
  await network.open();
  return network;
}

/**
 * The node's TCP and UDP port. It checks both sides of each connection against `PROTOCOLS`, and
 * passes incoming ones to the handler of their protocol.
 */
export class NodeNetwork {
  /** The address on which it listens, with the actual port. */
  address: Address;
  /** The platform's clock, for use by protocols. */
  readonly clock: Clock;
  readonly random: Random;
  readonly #logger: Logger;
  readonly #port: NodePort;
  readonly #open = new OpenConnections();
  readonly #handlers = new Map<string, ConnectionHandler>();
  readonly #peers = new WeakMap<TlsPeer, Peer | undefined>();
  readonly #interceptors = new Set<(data: Uint8Array) => boolean>();
  #identity: NetworkIdentity = {};
  #joinSecrets: Cluster["joinSecrets"] | undefined;
  #isReadyForSessions = (): boolean => true;
  #datagramHandler: DatagramHandler | undefined;
  #refusalHandler: ((reason: string) => void) | undefined;

  constructor({ platform, logger }: NetworkContext, listen: Address) {
    this.clock = platform.clock;
    this.random = platform.random;
    this.address = listen;
    this.#logger = logger;
    this.#port = new NodePort(platform.network, {
      authorize: (peer, protocol) => this.#authorizeDialer(peer, protocol),
      isReady: () => this.#handlers.has(PROTOCOLS.session.name) && this.#isReadyForSessions(),
      lowPriorityWaitMs: () =>
        SESSION_QUEUE_MS + (this.#identity.trust?.swarmSize ?? 0) * SESSION_QUEUE_MS_PER_NODE,
      onTls: (connection) => void this.#acceptTls(connection),
      onSealed: (connection) => this.#acceptShared(connection),
      onDatagram: ({ from, data }) => {
        for (const intercept of this.#interceptors) if (intercept(data)) return;
        this.#datagramHandler?.(from, data);
      },
    });
  }

  async open(): Promise<void> {
    this.address = await this.#port.open(this.address);
  }

  /** Connects to a node. Resolves after mutual authentication. */
  async dial(
    to: Address,
    protocol: ProtocolName,
    options: DialNodeOptions = {},
  ): Promise<Connection> {
    // Choose the handshake from stored state, never from a failed attempt, which would allow a
    // downgrade attack.
    const keyId = sharedKeyToDial(this.#identity, protocol);
    const address = this.#reachable(to);
    const connect = (signal: AbortSignal): Promise<Connection> =>
      keyId === undefined
        ? this.#dialTls(address, protocol, { ...options, signal })
        : this.#dialShared(address, { protocol, keyId, signal });
    const { hasDeadline = false, signal = new AbortController().signal } = options;
    return hasDeadline
      ? connect(signal)
      : withDeadline(this.clock, DIAL_TIMEOUT_MS, connect, signal);
  }

  /** Sets the handler of a protocol. Connections without one are refused. */
  serve(protocol: ProtocolName, handler: ConnectionHandler): void {
    this.#handlers.set(protocol, handler);
  }

  /** Removes the handler. Existing connections stay open. */
  stopServing(protocol: ProtocolName): void {
    this.#handlers.delete(protocol);
  }

  /** While `isReady` returns false, agents of a large swarm get no handshake. */
  admitSessionsWhile(isReady: () => boolean): void {
    this.#isReadyForSessions = isReady;
  }

  onDatagram(handler: DatagramHandler): void {
    this.#datagramHandler = handler;
  }

  /**
   * Registers a filter that sees each datagram first. The regular handler receives the datagram
   * only if the filter returns false. Returns a function that removes the filter.
   */
  interceptDatagrams(intercept: (data: Uint8Array) => boolean): () => void {
    this.#interceptors.add(intercept);
    return () => void this.#interceptors.delete(intercept);
  }

  sendDatagram(to: Address, data: Uint8Array): void {
    try {
      this.#port.socket.send(to, data);
    } catch (error) {
      // Gossip tolerates lost datagrams.
      this.#logger.debug("datagram not sent", { code: codeOf(error), to: formatAddress(to) });
    }
  }

  /**
   * Calls `handler` with the `Refusal` when a connection fails in a way that this node's
   * certificate or trust may cause.
   */
  onRefused(handler: (reason: string) => void): void {
    this.#refusalHandler = handler;
  }

  /** Uses these keys from now on, and cuts the connections that they no longer allow. */
  setIdentity(identity: NetworkIdentity): void {
    const before = this.#identity;
    const { credentials, trust } = identity;
    this.#identity = identity;
    const keys = sealedKeysOf(identity, this.#joinSecrets);
    this.#port.sealed.setKeys(keys);
    if (before.nodeKey !== undefined && identity.nodeKey === undefined) this.#open.cutShared();
    if (credentials === undefined || trust === undefined) return;
    if (credentials !== before.credentials || trust.root !== before.trust?.root) {
      const { chain: certificate, key } = credentials;
      this.#port.tls.setCredentials({ certificate, key, roots: [trust.root] });
    }
    if (before.trust !== undefined) this.#open.cutFormerManagers(before.trust, trust);
    if (dialsWithSharedKeys(before) && trust.upgradeStage === "switching") this.#moveToTls(trust);
    const alsoSealed = keys.acceptKeyIds.length > 0;
    this.#port.listenWithTls(this.address, { alsoSealed }).catch((error: unknown) => {
      this.#logger.error("cannot accept connections of other nodes", { error: messageOf(error) });
    });
  }

  /** Sets the secrets for join tokens of the old form. */
  setJoinSecrets(secrets: Cluster["joinSecrets"] | undefined): void {
    this.#joinSecrets = secrets;
    this.#port.sealed.setKeys(sealedKeysOf(this.#identity, secrets));
  }

  close(): Promise<void> {
    return this.#port.close();
  }

  /**
   * Reopens long-lived connections before they are all cut simultaneously: Raft first, then the
   * workers' sessions, spread out.
   */
  #moveToTls({ role, swarmSize }: Trust): void {
    const protocol = role === "manager" ? PROTOCOLS.raft.name : PROTOCOLS.session.name;
    const delayMs =
      role === "manager" ? 0 : this.random.next() * swarmSize * SWITCH_SPREAD_MS_PER_NODE;
    this.clock.setTimer(delayMs, () => this.#open.cutShared(protocol), { ref: false });
  }

  /**
   * The address to dial. A node reaches itself directly: a laptop may have lost its advertised
   * address, and the router may not support hairpin NAT.
   */
  #reachable(to: Address): Address {
    const { host, port } = this.address;
    const { listenAddress, advertiseAddress } = this.#identity;
    if (formatAddress(to) !== advertiseAddress) return to;
    // A dial-only network, as in `findOriginal`, does not listen on the node's address, so it must
    // not connect to itself.
    if (!isUnspecified(host)) {
      return formatAddress(this.address) === listenAddress ? this.address : to;
    }
    return { host: host.includes(":") ? "::1" : "127.0.0.1", port };
  }

  async #dialShared(to: Address, options: DialOptions): Promise<Connection> {
    const connection = await this.#port.sealed.dial(to, options);
    this.#open.addShared(connection);
    return connection;
  }

  async #dialTls(
    to: Address,
    protocol: ProtocolName,
    { nodeId, signal }: DialNodeOptions & { readonly signal: AbortSignal },
  ): Promise<Connection> {
    const { credentials } = this.#identity;
    if (credentials === undefined) throw new NodeError("unavailable", NO_CERTIFICATE);
    const allowed = ruleOf(protocol)?.listeners;
    const listener: { kind?: PeerKind } = {};
    const authorize = (tlsPeer: TlsPeer): string => {
      const peer = this.#identify(tlsPeer);
      listener.kind = requireKind(peer, allowed, this.clock.now());
      if (nodeId === undefined || nodeId === peer?.nodeId) return listener.kind;
      throw refuse("wrong-node", `another node than ${nodeId} answers at its address`);
    };
    try {
      const priority = this.#priorityOf(protocol);
      const connection = await this.#port.tls.dial(to, { protocol, signal, authorize, priority });
      await this.#establish(connection, "dialer", allowed);
      return connection;
    } catch (error) {
      const reason = isTransportError(error) ? error.reason : undefined;
      const isByManager =
        listener.kind === "manager" && codeOf(error) === "refused" && reason !== "not-served";
      // If this node does not accept the listener, its own root or its clock may be the cause.
      const mayBeLocalFault = reason === "untrusted" || reason === "expired";
      const counts = isByManager || (mayBeLocalFault && protocol === PROTOCOLS.session.name);
      if (counts && reason !== undefined && credentials === this.#identity.credentials) {
        this.#refusalHandler?.(reason);
      }
      throw error;
    }
  }

  /** A small swarm can afford each handshake, after which an agent learns why it is refused. */
  #priorityOf(protocol: ProtocolName): DialPriority | undefined {
    if (ruleOf(protocol)?.isUrgent === true) return "high";
    const isLarge = (this.#identity.trust?.swarmSize ?? 0) > LARGE_SWARM_NODES;
    return isLarge && protocol === PROTOCOLS.session.name ? "low" : undefined;
  }

  #authorizeDialer(tlsPeer: TlsPeer, protocol: string): string {
    const kind = requireKind(this.#identify(tlsPeer), ruleOf(protocol)?.dialers, this.clock.now());
    if (this.#handlers.has(protocol)) return kind;
    throw refuse("not-served", `it does not serve ${protocol}`);
  }

  async #acceptTls(connection: TlsConnection): Promise<void> {
    const peer = this.#peers.get(connection.peer);
    // Raise the frame size limit only for managers, because a removed worker still has a valid
    // certificate. Gossip and sessions raise it after their own checks.
    if (connection.keyId === "manager") connection.setFrameBytesMax?.(FRAME_BYTES_MAX_DEFAULT);
    try {
      await this.#establish(connection, "listener", ruleOf(connection.protocol)?.dialers);
      this.#dispatch(connection, peer);
    } catch (error) {
      this.#logger.debug("connection closed", { error: messageOf(error), nodeId: peer?.nodeId });
      connection.destroy();
    }
  }

  #acceptShared(connection: Connection): void {
    const { protocol, keyId: key, remote } = connection;
    if (acceptsSharedKey(this.#identity, protocol, key)) {
      this.#open.addShared(connection);
      this.#dispatch(connection, undefined);
      return;
    }
    this.#logger.warn(
      "connection closed: its protocol needs a certificate. `swarm-node ca status` shows the nodes without one",
      { protocol, key, from: formatAddress(remote) },
    );
    connection.destroy();
  }

  #dispatch(connection: Connection, peer: Peer | undefined): void {
    const handler = this.#handlers.get(connection.protocol);
    if (handler === undefined) connection.destroy();
    else handler(connection, peer);
  }

  /**
   * Completes a TLS connection: tracks it if the peer must be a manager, and exchanges key proofs
   * for gossip.
   * @param allowed - The peer kinds that the protocol accepts.
   */
  async #establish(
    connection: TlsConnection,
    side: "dialer" | "listener",
    allowed: readonly PeerKind[] = [],
  ): Promise<void> {
    const peer = this.#peers.get(connection.peer);
    if (peer !== undefined && !allowed.includes("worker")) this.#open.addManager(connection, peer);
    if (connection.protocol !== PROTOCOLS.gossip.name) return;
    await exchangeGossipProofs(connection, side, this.#trust().gossip, this.clock);
  }

  #identify(tlsPeer: TlsPeer): Peer | undefined {
    const peer = identifyPeer(tlsPeer, this.#trust(), this.clock.now());
    this.#peers.set(tlsPeer, peer);
    return peer;
  }

  #trust(): Trust {
    const { trust } = this.#identity;
    if (trust === undefined) throw new NodeError("unavailable", NO_CERTIFICATE);
    return trust;
  }
}
