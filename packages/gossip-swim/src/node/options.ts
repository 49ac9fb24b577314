import { isIP } from "node:net";
import type { Address } from "../address.ts";
import type { SwimConnection } from "./connection.ts";
import type { CallbackGuard } from "../callback-guard.ts";
import { createGuard } from "../driver/create-guard.ts";
import { SocketError } from "./errors.ts";
import {
  inboundBytesMaxDefault,
  inboundConnectionsMaxDefault,
  streamTimeoutMsDefault,
} from "./limits.ts";

/** Where to listen, and the handlers for packets and streams. */
export interface SwimSocketsOptions {
  /** The IP address to listen on; `0.0.0.0` for all IPv4 addresses, `::` for all addresses. */
  readonly host: string;
  /** The port for UDP and TCP. 0: the system chooses one. */
  readonly port: number;
  /** Called for each received packet. The handler may keep the bytes. */
  readonly onPacket: (from: Address, bytes: Uint8Array) => void;
  /** Called for each stream that a peer opened. The handler must close or destroy it. */
  readonly onConnection: (connection: SwimConnection) => void;
  /**
   * Called with errors that the handlers throw. The sockets continue. Default: a process warning.
   */
  readonly onHandlerError?: ((error: unknown) => void) | undefined;
  /**
   * Timeout in milliseconds for opening a stream, for the response, and for sending the response.
   * Default 10 000.
   */
  readonly streamTimeoutMs?: number | undefined;
  /** Maximum number of open streams from peers. Default 128. */
  readonly inboundConnectionsMax?: number | undefined;
  /** Maximum number of buffered bytes from these streams. Default 128 MiB. */
  readonly inboundBytesMax?: number | undefined;
}

/** Options with all defaults filled in. */
export type SwimSocketsSettings = {
  readonly [Name in Exclude<keyof SwimSocketsOptions, "onHandlerError">]: NonNullable<
    SwimSocketsOptions[Name]
  >;
} & { readonly guard: CallbackGuard };

/** @throws SocketError `invalid-argument` */
export function resolveSocketsOptions(options: SwimSocketsOptions): SwimSocketsSettings {
  const settings: SwimSocketsSettings = {
    ...options,
    guard: createGuard(options.onHandlerError),
    streamTimeoutMs: options.streamTimeoutMs ?? streamTimeoutMsDefault,
    inboundConnectionsMax: options.inboundConnectionsMax ?? inboundConnectionsMaxDefault,
    inboundBytesMax: options.inboundBytesMax ?? inboundBytesMaxDefault,
  };
  require(isIP(settings.host) !== 0, `${settings.host} is not an IP address`);
  require(isWithin(settings.port, 0, 65_535), "port must be 0 to 65535");
  for (const name of ["streamTimeoutMs", "inboundConnectionsMax", "inboundBytesMax"] as const) {
    require(isWithin(settings[name], 1, 2 ** 31 - 1), `${name} must be 1 to 2147483647`);
  }
  return settings;
}

function isWithin(value: number, min: number, max: number): boolean {
  return Number.isInteger(value) && value >= min && value <= max;
}

function require(condition: boolean, message: string): void {
  if (!condition) throw new SocketError("invalid-argument", message);
}
