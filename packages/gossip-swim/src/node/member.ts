import type { Address } from "../address.ts";
import type { SwimDriver } from "../driver/driver.ts";
import type { SwimDriverOptions } from "../driver/options.ts";
import type { SwimSocketsCounts } from "./counts.ts";
import { createSwimSockets, type SwimSockets } from "./sockets.ts";
import { createSwimDriver } from "../driver/create-driver.ts";
import { SwimError } from "../errors.ts";
import { ipBytes, isLoopback } from "../ip.ts";
import { resolveConfig } from "../options.ts";
import { checkAddress, requireHost } from "../parse-address.ts";
import { SecurityError } from "../security/errors.ts";
import { encryptedStreamBytesMax } from "../security/limits.ts";
import { openPacket, packetOverheadBytes, sealPacket } from "../security/packet.ts";
import { createSecurity, type Security, type SecurityOptions } from "../security/security.ts";
import { sealedConnection } from "./sealed-connection.ts";

/** Options of a member of a memberlist cluster. */
export interface SwimMemberOptions
  extends Omit<SwimDriverOptions, "address" | "datagrams" | "streams" | "clock">, SecurityOptions {
  /** An IP address of this machine, and a port for UDP and TCP. Port 0: the system chooses one. */
  readonly listen: Address;
  /**
   * The address that other members use, if it differs from `listen`. Required for `0.0.0.0` and
   * `::`.
   */
  readonly advertise?: Address | undefined;
  /**
   * Allows a member without `keyRing` beyond loopback. Anyone who reaches it can then join, and
   * read and change what it knows. Default false.
   */
  readonly plaintext?: boolean | undefined;
}

/** A member with its own sockets. */
export interface SwimMember {
  readonly driver: SwimDriver;
  /** The address it listens on, with the actual port. */
  readonly address: Address;
  /**
   * Counters of packets and streams, including those that were rejected because of their key or
   * label.
   */
  counts(): SwimSocketsCounts & {
    readonly packetsRefused: number;
    readonly streamsRefused: number;
  };
  /**
   * Stops the driver and frees the port. Idempotent. Call `driver.leave()` first, so that the
   * others learn it immediately.
   */
  close(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Opens sockets and starts a member that is compatible with HashiCorp memberlist. It is a cluster
 * of one until it joins others.
 * @throws SocketError `address-in-use`, `address-unavailable`; SwimError and SecurityError
 *   `invalid-argument`. Nothing stays open.
 */
export async function startSwimMember(options: SwimMemberOptions): Promise<SwimMember> {
  requireHost(options.listen, "'listen'");
  if (options.advertise) checkAddress(options.advertise, "'advertise'");
  const security = createSecurity(options);
  requireProtection(options);
  const config = resolveConfig(options);
  let driver: SwimDriver | undefined;
  let packetsRefused = 0;
  let streamsRefused = 0;
  const onRefused = (): void => void (streamsRefused += 1);
  const sockets = await createSwimSockets({
    ...options.listen,
    streamTimeoutMs: config.streamTimeoutMs,
    onPacket: (from, bytes) => {
      const packet = openPacket(bytes, security);
      if (typeof packet === "string") packetsRefused += 1;
      else driver?.handleDatagram(from, packet);
    },
    onConnection: (connection) => {
      if (driver === undefined) connection.destroy();
      else driver.acceptStream(sealedConnection(connection, security, "acceptor", onRefused));
    },
    onHandlerError: options.onListenerError,
  });
  try {
    driver = createDriver(options, sockets, security);
    driver.start();
  } catch (error) {
    await sockets.close();
    throw error;
  }
  const running = driver;
  const close = async (): Promise<void> => {
    running.stop();
    await sockets.close();
  };
  return {
    driver: running,
    address: sockets.address,
    counts: () => ({ ...sockets.counts(), packetsRefused, streamsRefused }),
    close,
    [Symbol.asyncDispose]: close,
  };
}

/** A member that advertises another address is reached through it, wherever it listens. */
function requireProtection({
  listen,
  advertise = listen,
  keyRing,
  plaintext,
}: SwimMemberOptions): void {
  if (keyRing !== undefined || plaintext === true) return;
  for (const { host } of [listen, advertise]) {
    // An IPv6 address may have a zone. A text that is no address fails later, with its own error.
    const ip = ipBytes(host.replace(/%.*/, ""));
    if (ip === undefined || isLoopback(ip)) continue;
    throw new SecurityError(
      "invalid-argument",
      `without a key, anyone who reaches ${host} could join: pass the same 'keyRing' to all members, or set 'plaintext: true'`,
    );
  }
}

function createDriver(
  options: SwimMemberOptions,
  sockets: SwimSockets,
  security: Security,
): SwimDriver {
  const config = resolveConfig(options);
  const address = options.advertise ?? sockets.address;
  if (ipBytes(address.host)?.every((byte) => byte === 0) === true) {
    const message = `nobody reaches this node at ${address.host}: 'advertise' must say where it is`;
    throw new SwimError("invalid-argument", message);
  }
  return createSwimDriver({
    ...options,
    address,
    datagrams: {
      send: (to, data) => {
        sockets.send(to, sealPacket(data, security));
      },
    },
    streams: {
      dial: async (to, call) => sealedConnection(await sockets.dial(to, call), security, "dialer"),
    },
    config: {
      ...options.config,
      packetBytesMax: config.packetBytesMax - packetOverheadBytes(security),
      streamBytesMax:
        security.keyRing === undefined
          ? config.streamBytesMax
          : Math.min(config.streamBytesMax, encryptedStreamBytesMax),
    },
  });
}
